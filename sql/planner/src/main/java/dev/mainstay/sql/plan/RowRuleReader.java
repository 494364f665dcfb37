package dev.mainstay.sql.plan;

import dev.mainstay.sql.catalog.Constraint;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.kind.ConstraintKind;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.VirtualColumns;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Builds a table's [Plan.RowRules] from the SQL in its descriptor. In PostgreSQL the executor does
/// this, as in `ExecRelCheck`.
public final class RowRuleReader {

    private RowRuleReader() {}

    public static Plan.RowRules read(Relation table, PlanContext context) {
        var generated = new LinkedHashMap<Integer, Expr>();
        var checks = new LinkedHashMap<Integer, Expr>();
        for (var column : table.columns()) {
            if (column.isGenerated() && !column.isDropped() && column.defaultText() != null) {
                var value =
                        rule(table, column.defaultText(), column.type(), column.typmod(), context);
                generated.put(column.number(), column.isVirtual() ? nullOver(value) : value);
                if (column.isVirtual() && column.rejectsNull()) {
                    checks.put(column.number(), new Expr.NullTest(value, true, false, 0));
                }
            }
        }
        var virtual = new VirtualColumns(table, context::read);
        for (var constraint : checks(table)) {
            var text = constraint.expression();
            if (text != null) {
                var condition = virtual.expand(context.read(table, text, Oids.BOOL, -1));
                checks.put(constraint.oid(), row(table, simplified(condition, context)));
            }
        }
        var indexes = new LinkedHashMap<Integer, Plan.IndexRule>();
        for (var index : table.indexes()) {
            var keys = keys(table, index, context);
            if (keys != null) {
                indexes.put(index.oid(), keys);
            }
        }
        return generated.isEmpty() && checks.isEmpty() && indexes.isEmpty()
                ? Plan.RowRules.NONE
                : new Plan.RowRules(generated, checks, indexes, List.of());
    }

    /// Returns what a row stores for a virtual column: a null. The value is never computed, and
    /// only tells UPDATE OF triggers which columns it reads.
    private static Expr nullOver(Expr value) {
        var never = new Expr.When(new Expr.Const(Oids.BOOL, -1, false, 0), value);
        return new Expr.Case(
                null, List.of(never), new Expr.Const(value.type(), -1, null, 0), value.type(), 0);
    }

    private static List<Constraint> checks(Relation table) {
        var checks = new ArrayList<Constraint>();
        for (var constraint : table.constraints()) {
            if (constraint.kind() == ConstraintKind.CHECK && constraint.isEnforced()) {
                checks.add(constraint);
            }
        }
        checks.sort(Comparator.comparing(Constraint::name));
        return checks;
    }

    private static Plan.@Nullable IndexRule keys(Relation table, Index index, PlanContext context) {
        var predicate = index.predicate();
        boolean isPlain = predicate == null;
        var parts = new ArrayList<@Nullable Expr>(index.parts().size());
        for (var part : index.parts()) {
            var text = part.expression();
            parts.add(text == null ? null : rule(table, text, 0, -1, context));
            isPlain &= text == null;
        }
        return isPlain
                ? null
                : new Plan.IndexRule(
                        parts,
                        predicate == null ? null : rule(table, predicate, Oids.BOOL, -1, context));
    }

    private static Expr rule(
            Relation table, String sql, int type, int typmod, PlanContext context) {
        return row(table, simplified(context.read(table, sql, type, typmod), context));
    }

    /// Folds the constants of an expression that is not part of a query, like PostgreSQL's
    /// `expression_planner`. A part that folding removes cannot fail at run time.
    public static Expr simplified(Expr expression, PlanContext context) {
        return IndexExpressions.simplified(
                context, ExprTree.map(expression, child -> simplified(child, context)));
    }

    /// Rewrites an expression over the columns of entry 1 to read the table's row as input 0.
    public static Expr row(Relation table, Expr expression) {
        if (!(expression instanceof Expr.Var column)) {
            return ExprTree.map(expression, child -> row(table, child));
        }
        if (column.attribute() == Expr.Var.TABLE_OID) {
            return new Expr.Const(column.type(), -1, Integer.toUnsignedLong(table.oid()), 0);
        }
        assert column.attribute() <= 0 || !table.column(column.attribute()).isVirtual() : column;
        return column.attribute() == 0
                ? whole(table, column.type())
                : new Expr.Slot(0, column.attribute() - 1, column.type(), column.typmod());
    }

    private static Expr whole(Relation table, int type) {
        var names = new ArrayList<String>();
        var fields = new ArrayList<Expr>();
        for (var column : table.columns()) {
            names.add(column.name());
            fields.add(
                    column.isDropped()
                            ? new Expr.Const(Oids.VOID, -1, null, 0)
                            : new Expr.Slot(
                                    0, column.number() - 1, column.type(), column.typmod()));
        }
        return new Expr.Row(type, fields, names, 0);
    }
}
