package dev.mainstay.sql.plan;

import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.OperatorForm;
import org.jspecify.annotations.Nullable;

/// Finds conditions that fix a column of a computed relation to one value, so that the scan
/// computes fewer rows. PostgreSQL uses the catalogs' indexes instead.
final class SystemScanKeys {

    private SystemScanKeys() {}

    /// Returns the column and its value, or null unless the condition is an equality with a value
    /// that is known before the scan.
    static Plan.@Nullable Pin pin(BaseTable table, Clause clause) {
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
