package dev.mainstay.sql.library;

import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.cluster.ChangeFunctions;
import dev.mainstay.sql.function.cluster.ControlFunctions;
import dev.mainstay.sql.function.cluster.MemberFunctions;
import dev.mainstay.sql.function.cluster.RecoveryFunctions;
import dev.mainstay.sql.function.cluster.SlotFunctions;
import dev.mainstay.sql.function.cluster.UndoProcedures;
import dev.mainstay.sql.function.extension.CipherFunctions;
import dev.mainstay.sql.function.extension.CitextFunctions;
import dev.mainstay.sql.function.extension.CubeFunctions;
import dev.mainstay.sql.function.extension.DigestFunctions;
import dev.mainstay.sql.function.extension.DistanceFunctions;
import dev.mainstay.sql.function.extension.FloatVectorFunctions;
import dev.mainstay.sql.function.extension.FuzzyMatchFunctions;
import dev.mainstay.sql.function.extension.HstoreFunctions;
import dev.mainstay.sql.function.extension.LtreeFunctions;
import dev.mainstay.sql.function.extension.PasswordFunctions;
import dev.mainstay.sql.function.extension.TrigramFunctions;
import dev.mainstay.sql.function.extension.UuidFunctions;
import dev.mainstay.sql.function.format.FormatFunctions;
import dev.mainstay.sql.function.json.JsonFunctions;
import dev.mainstay.sql.function.number.SampleFunctions;
import dev.mainstay.sql.function.search.TextSearchFunctions;
import dev.mainstay.sql.function.session.LockFunctions;
import dev.mainstay.sql.function.session.SequenceFunctions;
import dev.mainstay.sql.function.session.SessionFunctions;
import dev.mainstay.sql.function.time.TimeFunctions;
import dev.mainstay.sql.largeobject.LargeObjectFunctions;
import dev.mainstay.sql.system.function.CatalogFunctions;

/// Registers the functions that are implemented outside the package `sql.function` itself.
public final class FunctionLibrary implements Builtins.Library {

    @Override
    public void register(Builtins builtins) {
        CatalogFunctions.register(builtins);
        ChangeFunctions.register(builtins);
        ControlFunctions.register(builtins);
        CipherFunctions.register(builtins);
        CitextFunctions.register(builtins);
        CubeFunctions.register(builtins);
        DigestFunctions.register(builtins);
        DistanceFunctions.register(builtins);
        FuzzyMatchFunctions.register(builtins);
        HstoreFunctions.register(builtins);
        LtreeFunctions.register(builtins);
        PasswordFunctions.register(builtins);
        TrigramFunctions.register(builtins);
        UuidFunctions.register(builtins);
        FloatVectorFunctions.register(builtins);
        FormatFunctions.register(builtins);
        JsonFunctions.register(builtins);
        LargeObjectFunctions.register(builtins);
        LockFunctions.register(builtins);
        MemberFunctions.register(builtins);
        SlotFunctions.register(builtins);
        RecoveryFunctions.register(builtins);
        SampleFunctions.register(builtins);
        ScalarFunctions.register(builtins);
        SequenceFunctions.register(builtins);
        SessionFunctions.register(builtins);
        TextSearchFunctions.register(builtins);
        TimeFunctions.register(builtins);
        UndoProcedures.register(builtins);
    }
}
