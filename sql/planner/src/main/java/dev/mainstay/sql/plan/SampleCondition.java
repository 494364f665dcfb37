package dev.mainstay.sql.plan;

import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;
import java.util.List;

/// Turns TABLESAMPLE into a condition on the table's row keys, which
/// `function.number.SampleFunctions` evaluates. So any scan of the table can take a sample.
final class SampleCondition {
    private SampleCondition() {}

    /// Returns the table's join tree with the condition, if the table has TABLESAMPLE.
    static JoinTree attach(JoinTree table, Query.FromItem.Entry item, NameScope scope) {
        if (!(item.sample() instanceof Expr.FunctionCall method)) {
            return table;
        }
        var given = method.arguments();
        // The method is strict. In arrays, null arguments reach it and raise their errors.
        var arguments =
                List.of(
                        RowLockPlanner.key(item.entry()),
                        array(Oids.FLOAT4, given.subList(0, 1)),
                        array(Oids.FLOAT8, given.subList(1, given.size())));
        var call =
                new Expr.FunctionCall(
                        method.function(), Oids.BOOL, -1, Expr.Form.CALL, arguments, 0);
        return new JoinTree.Inner(List.of(table), List.of(new JoinTree.Condition(scope, call)));
    }

    private static Expr array(int element, List<Expr> values) {
        return new Expr.ArrayOf(Types.get(element).array(), element, false, values, 0);
    }
}
