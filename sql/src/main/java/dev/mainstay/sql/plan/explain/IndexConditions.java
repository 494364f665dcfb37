package dev.mainstay.sql.plan.explain;

import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Formats the bounds of an index scan as its `Index Cond`.
final class IndexConditions {

    private final Plan.IndexScan plan;
    private final ExplainExpressions values;
    private final List<String> parts = new ArrayList<>();

    IndexConditions(Plan.IndexScan plan, ExplainColumns names) {
        this.plan = plan;
        this.values = names.over();
    }

    /// Returns the condition, or null if the whole index is read.
    @Nullable String text() {
        int place = 0;
        for (var value : plan.equal()) {
            add(place++, "=", value);
        }
        if (plan.anyOf() != null) {
            parts.add("(%s = ANY (%s))".formatted(key(place++), values.of(plan.anyOf())));
        }
        var from = plan.from();
        var to = plan.to();
        if (from != null && from.equals(to)) {
            add(place, "=", from.value());
        } else {
            if (from != null) {
                add(place, from.isInclusive() ? ">=" : ">", from.value());
            }
            if (to != null) {
                add(place, to.isInclusive() ? "<=" : "<", to.value());
            }
        }
        return parts.isEmpty() ? null : all(parts);
    }

    static String all(List<String> parts) {
        return parts.size() == 1 ? parts.getFirst() : "(" + String.join(" AND ", parts) + ")";
    }

    private void add(int place, String operator, Expr value) {
        parts.add("(%s %s %s)".formatted(key(place), operator, values.of(written(value))));
    }

    private String key(int place) {
        var part = plan.index().parts().get(place);
        return part.column() > 0
                ? ExplainColumns.quoted(plan.table().column(part.column()).name())
                : String.valueOf(part.expression());
    }

    /// Strips the conversion to the column's type that the planner added.
    private static Expr written(Expr value) {
        if (value instanceof Expr.Case choice && choice.whens().size() == 1) {
            return written(choice.whens().getFirst().result());
        }
        return value instanceof Expr.FunctionCall call
                        && call.form() == Expr.Form.IMPLICIT_CAST
                        && call.arguments().size() == 1
                ? call.arguments().getFirst()
                : value;
    }
}
