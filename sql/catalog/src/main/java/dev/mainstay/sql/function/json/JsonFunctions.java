package dev.mainstay.sql.function.json;

import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.json.path.PathFunctions;

/// All functions of json and jsonb.
public final class JsonFunctions {

    private JsonFunctions() {}

    public static void register(Builtins builtins) {
        JsonConstructors.register(builtins);
        JsonAggregates.register(builtins);
        JsonTextFunctions.register(builtins);
        JsonbFunctions.register(builtins);
        JsonbChanges.register(builtins);
        JsonbPredicates.register(builtins);
        JsonbCasts.register(builtins);
        JsonRecords.register(builtins);
        HstoreJson.register(builtins);
        PathFunctions.register(builtins);
        SqlJsonConstructors.register(builtins);
        SqlJsonQuery.register(builtins);
        JsonTable.register(builtins);
    }
}
