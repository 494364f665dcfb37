package dev.mainstay.server.movein;

import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.function.Procedure;
import dev.mainstay.sql.parse.CalledNames;
import java.util.HashSet;
import java.util.List;

/// Finds the source's objects that call a function which the target lacks. The target accepts such
/// definitions, and fails only at the call.
record MissingCalls(SqlConnection source, Findings findings) {
    /// The functions in the parsed expressions of the user's objects. A function of an extension
    /// comes with its name, because it has another oid in each database.
    private static final String CALLS =
            """
            SELECT DISTINCT pg_describe_object(catalog, oid, 0), called[1],
                (SELECT proname FROM pg_proc p
                        JOIN pg_depend ON (classid, objid) = (p.tableoid, p.oid)
                    WHERE p.oid = called[1]::oid AND deptype = 'e')
            FROM (SELECT tableoid, oid, ev_action::text FROM pg_rewrite
                UNION ALL SELECT tableoid, oid, adbin::text FROM pg_attrdef
                UNION ALL SELECT tableoid, oid, conbin::text FROM pg_constraint
                UNION ALL SELECT tableoid, oid, tgqual::text FROM pg_trigger
                UNION ALL SELECT tableoid, oid, concat(prosqlbody, proargdefaults) FROM pg_proc
                UNION ALL SELECT tableoid, oid, typdefaultbin::text FROM pg_type
                UNION ALL SELECT tableoid, oid, concat(polqual, polwithcheck) FROM pg_policy
                UNION ALL SELECT 'pg_class'::regclass, partrelid, partexprs::text
                    FROM pg_partitioned_table
                UNION ALL SELECT 'pg_class'::regclass, indexrelid, concat(indexprs, indpred)
                    FROM pg_index) o (catalog, oid, tree),
                regexp_matches(tree, ':(?:funcid|opfuncid|aggfnoid) (\\d+)', 'g') called
            WHERE oid >= 16384 AND NOT EXISTS (SELECT FROM pg_depend
                WHERE classid = catalog AND objid = oid AND deptype = 'e')
            ORDER BY 1, 2
            """;

    /// The quoted bodies of the user's functions and procedures.
    private static final String BODIES =
            """
            SELECT pg_describe_object(p.tableoid, p.oid, 0), prosrc
            FROM pg_proc p JOIN pg_language l ON l.oid = prolang
            WHERE p.oid >= 16384 AND lanname IN ('sql', 'plpgsql') AND NOT EXISTS (SELECT
                FROM pg_depend WHERE (classid, objid) = (p.tableoid, p.oid) AND deptype = 'e')
            ORDER BY 1
            """;

    /// The names of the functions that must be built into the target, since no move creates them.
    private static final String BUILT_IN_NAMES =
            """
            SELECT proname FROM pg_proc GROUP BY 1
            HAVING bool_and(oid < 16384 OR coalesce(probin NOT LIKE '%tablefunc', false))
            """;

    void run() {
        checkExpressions();
        checkBodies();
    }

    private void checkExpressions() {
        for (var row : source.rows(CALLS)) {
            var builtIn = BuiltInProcedures.of(Integer.parseUnsignedInt(row.get(1)));
            var candidates =
                    builtIn == null ? BuiltInProcedures.named(row.get(2)) : List.of(builtIn);
            if (!candidates.isEmpty() && candidates.stream().allMatch(Procedure::isMissing)) {
                warn(row.getFirst().replace("rule _RETURN on ", ""), candidates.getFirst().name());
            }
        }
    }

    private void checkBodies() {
        var missing = new HashSet<>(source.column(BUILT_IN_NAMES));
        missing.removeIf(
                name -> !BuiltInProcedures.named(name).stream().allMatch(Procedure::isMissing));
        for (var row : source.rows(BODIES)) {
            for (var name : CalledNames.of(row.get(1))) {
                if (missing.contains(name) || CalledNames.isXmlForm(name)) {
                    warn(row.getFirst(), name);
                }
            }
        }
    }

    private void warn(String object, String function) {
        findings.warning(object, "calls " + function + "(), which is not supported");
    }
}
