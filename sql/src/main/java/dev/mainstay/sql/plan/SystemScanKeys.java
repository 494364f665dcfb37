package dev.mainstay.sql.plan;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.OperatorForm;
import org.jspecify.annotations.Nullable;

/// Values that a condition pins a column of a computed relation to.
final class SystemScanKeys {

    private SystemScanKeys() {}

    /// Null if the condition is no equality with a value that is known before.
    static Plan.@Nullable Pin pin(BaseTable table, Relation relation, Clause clause) {
        if (!(clause.expression instanceof Expr.OperatorCall call)
                || call.kind() != OperatorForm.PLAIN
                || call.arguments().size() != 2) {
            return null;
        }
        var name = LikePrefix.exactMatch(call);
        if (name != null) {
            return pin(table, call.arguments().getFirst(), LikePrefix.text(name));
        }
        if (OperatorFamilies.equalityFamily(call.operator()) == 0) {
            return null;
        }
        var left = call.arguments().getFirst();
        var right = call.arguments().getLast();
        var pin = pin(table, left, right);
        return pin == null ? pin(table, right, left) : pin;
    }

    private static Plan.@Nullable Pin pin(BaseTable table, Expr key, Expr value) {
        var column = key instanceof Expr.Relabel label ? label.argument() : key;
        return column instanceof Expr.Var own
                        && own.entry() == table.entry
                        && own.attribute() > 0
                        && !TableSets.overlap(table.level.bits(value), table.bit)
                        && !VolatilityCheck.isVolatile(value)
                ? new Plan.Pin(own.attribute(), value)
                : null;
    }
}
