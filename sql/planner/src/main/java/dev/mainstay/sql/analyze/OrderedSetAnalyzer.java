package dev.mainstay.sql.analyze;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.Procedure;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.seed.Seed;
import dev.mainstay.sql.type.Oids;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Checks the arguments of aggregates with WITHIN GROUP: ordered-set aggregates such as
/// `percentile_cont`, and hypothetical-set aggregates such as `rank`.
final class OrderedSetAnalyzer {

    /// The number of direct arguments, by the aggregate's oid. A hypothetical-set aggregate has -1:
    /// it takes one for each sort key.
    private static final Map<Integer, Integer> DIRECT = new HashMap<>();

    static {
        for (var row : Seed.of("pg_aggregate").rows()) {
            char kind = row.letter("aggkind");
            if (kind != 'n') {
                DIRECT.put(
                        row.oid("aggfnoid"),
                        kind == 'h' ? -1 : Integer.parseInt(row.text("aggnumdirectargs")));
            }
        }
    }

    private OrderedSetAnalyzer() {}

    static boolean isOrderedSet(Procedure procedure) {
        return DIRECT.containsKey(procedure.oid());
    }

    /// Checks the number of direct arguments, and coerces each hypothetical argument and its sort
    /// key to a common type.
    static void unify(
            QueryScope scope,
            Procedure procedure,
            int sorted,
            List<Expr> arguments,
            int[] declared) {
        var expected = DIRECT.get(procedure.oid());
        if (expected == null) {
            return;
        }
        int direct = arguments.size() - sorted;
        if (expected >= 0) {
            if (direct != expected) {
                throw wrongCount(
                        procedure,
                        "There is an ordered-set aggregate %s, but it requires %d direct argument%s, not %d."
                                .formatted(
                                        procedure.name(),
                                        expected,
                                        expected == 1 ? "" : "s",
                                        direct));
            }
            return;
        }
        if (direct != sorted) {
            throw wrongCount(
                    procedure,
                    ("To use the hypothetical-set aggregate %s, the number of hypothetical direct"
                                    + " arguments (here %d) must match the number of ordering"
                                    + " columns (here %d).")
                            .formatted(procedure.name(), direct, sorted));
        }
        var common = scope.analysis.commonType;
        for (int i = 0; i < direct; i++) {
            // The sort key comes first in the choice of the type.
            var pair = List.of(arguments.get(direct + i), arguments.get(i));
            int type = common.of(pair, "WITHIN GROUP");
            arguments.set(i, common.coerce(arguments.get(i), type, "WITHIN GROUP"));
            arguments.set(
                    direct + i, common.coerce(arguments.get(direct + i), type, "WITHIN GROUP"));
            assert declared[i] == Oids.ANY;
        }
    }

    private static SqlException wrongCount(Procedure procedure, String hint) {
        return SqlErrors.undefinedFunction("function " + procedure.name() + " does not exist")
                .withHint(hint);
    }
}
