package dev.mainstay.sql.system.function;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.ExtensionMembers;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.function.Procedure;
import dev.mainstay.sql.kind.ParallelSafety;
import dev.mainstay.sql.seed.Seed;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Describes a built-in function as a user's function is described, for `pg_get_functiondef`.
final class BuiltInRoutines {

    private static final Map<Integer, String> LANGUAGES =
            Map.of(12, "internal", 13, "c", 14, "sql");
    private static final Map<Integer, Seed.Row> ROWS = rows();

    private BuiltInRoutines() {}

    private static Map<Integer, Seed.Row> rows() {
        var rows = new HashMap<Integer, Seed.Row>();
        Seed.of("pg_proc").rows().forEach(row -> rows.put(row.oid("oid"), row));
        return rows;
    }

    /// Returns the function as a routine without parameters; `procedure` has those.
    static Routine of(Procedure procedure, CatalogView catalog) {
        var row = Objects.requireNonNull(ROWS.get(procedure.oid()));
        return new Routine(
                procedure.oid(),
                ExtensionMembers.namespace(procedure.oid(), procedure.namespace(), catalog),
                procedure.name(),
                procedure.kind(),
                BuiltInObjects.SUPERUSER,
                LANGUAGES.getOrDefault(row.oid("prolang"), "internal"),
                List.of(),
                procedure.returnType(),
                procedure.returnsSet(),
                procedure.volatility(),
                procedure.isStrict(),
                row.isTrue("prosecdef"),
                row.isTrue("proleakproof"),
                ParallelSafety.of(row.letter("proparallel")),
                row.text("procost"),
                procedure.returnsSet() ? row.text("prorows") : "",
                Map.of(),
                row.text("prosrc"),
                false,
                List.of(),
                null);
    }
}
