package dev.mainstay.sql.plan.explain;

import dev.mainstay.sql.catalog.StoredSql;
import dev.mainstay.sql.plan.LikePrefix;
import dev.mainstay.sql.plan.tree.IndexCondition;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.plan.tree.TidLookup;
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
        for (var key : plan.keys()) {
            add(place++, key);
        }
        for (var bound : plan.range()) {
            add(place, bound);
        }
        return parts.isEmpty() ? null : all(parts);
    }

    static String all(List<String> parts) {
        return parts.size() == 1 ? parts.getFirst() : "(" + String.join(" AND ", parts) + ")";
    }

    private void add(int place, IndexCondition condition) {
        switch (condition) {
            case IndexCondition.Comparison c -> {
                var value = values.of(c.operand().value());
                add(key(place), c.strategy().symbol, c.isAny() ? "ANY (" + value + ")" : value);
            }
            case IndexCondition.RowComparison c -> {
                var keys = new ArrayList<String>();
                var fields = new ArrayList<String>();
                for (var field : c.expressions()) {
                    keys.add(key(place + keys.size()));
                    fields.add(values.of(field));
                }
                add(row(keys), c.strategy().symbol, row(fields));
            }
            case IndexCondition.NullTest c ->
                    add(key(place), "IS", c.isNot() ? "NOT NULL" : "NULL");
            case IndexCondition.Skip _ -> add(key(place), "=", "ANY (skip scan)");
            case IndexCondition.Nearest c -> add(key(place), c.operator(), values.of(c.value()));
            case IndexCondition.Prefix c -> addPrefix(key(place), c);
            case IndexCondition.Search c -> {
                if (c.operand() == null) {
                    add(key(c.position()), "IS", "NULL");
                } else {
                    var value = values.of(c.operand().value());
                    add(key(c.position()), c.operator(), c.isAny() ? "ANY (" + value + ")" : value);
                }
            }
        }
    }

    private void addPrefix(String key, IndexCondition.Prefix condition) {
        if (!(condition.pattern() instanceof Expr.Const known && known.value() != null)) {
            add(key, "^@", "prefix of " + values.of(condition.pattern()));
            return;
        }
        var bounds = LikePrefix.bounds(condition, known.value());
        add(key, ">=", values.of(bounds.begin()));
        if (bounds.end() != null) {
            add(key, "<", values.of(bounds.end()));
        }
    }

    private static String row(List<String> fields) {
        return fields.size() == 1 ? fields.getFirst() : "ROW(" + String.join(", ", fields) + ")";
    }

    private void add(String key, String operator, String value) {
        parts.add("(%s %s %s)".formatted(key, operator, value));
    }

    private String key(int place) {
        if (TidLookup.is(plan)) {
            return "ctid";
        }
        var part = plan.index().parts().get(place);
        return part.column() > 0
                ? ExplainColumns.quoted(plan.table().column(part.column()).name())
                : StoredSql.withoutBindings(String.valueOf(part.expression()));
    }
}
