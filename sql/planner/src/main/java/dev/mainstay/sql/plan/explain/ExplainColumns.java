package dev.mainstay.sql.plan.explain;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Names the columns of a step. A plan has only slots, so each name is traced back to a scan.
final class ExplainColumns {

    private final CatalogView catalog;
    private final List<Plan> subPlans;
    private final boolean isQualified;
    private final @Nullable PlanOutline outline;
    private final Map<Integer, String> parameters = new HashMap<>();

    /// @param isQualified whether names include the table's alias
    ExplainColumns(
            CatalogView catalog,
            List<Plan> subPlans,
            boolean isQualified,
            @Nullable PlanOutline outline) {
        this.catalog = catalog;
        this.subPlans = subPlans;
        this.isQualified = isQualified;
        this.outline = outline;
    }

    /// Remembers what a parameter stands for.
    void setParameter(int number, String value) {
        parameters.put(number, value);
    }

    /// Returns a formatter for the expressions of a step with these inputs.
    ExplainExpressions over(Plan... inputs) {
        return new ExplainExpressions(
                catalog,
                outline,
                expression ->
                        switch (expression) {
                            case Expr.Slot slot ->
                                    slot.input() < inputs.length
                                            ? reference(inputs[slot.input()], slot.column())
                                            : "column" + (slot.column() + 1);
                            case Expr.Param param ->
                                    parameters.getOrDefault(param.number(), "$" + param.number());
                            default -> "?";
                        });
    }

    /// Returns a formatter for expressions that are shown as part of `plan` itself, so that HAVING
    /// shows `count(*)` without parentheses.
    ExplainExpressions inside(Plan plan) {
        return new ExplainExpressions(
                catalog,
                outline,
                expression ->
                        expression instanceof Expr.Slot slot
                                ? column(plan, slot.column())
                                : over(plan).of(expression));
    }

    /// Returns a column's name as a higher step shows it, in parentheses if it is computed.
    private String reference(Plan plan, int column) {
        var text = column(plan, column);
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (!Character.isLetterOrDigit(c) && c != '_' && c != '.' && c != '"' && c != '*') {
                return "(" + text + ")";
            }
        }
        return text;
    }

    List<String> all(Plan plan) {
        var names = new ArrayList<String>(plan.width());
        for (int i = 0; i < plan.width(); i++) {
            names.add(column(plan, i));
        }
        return names;
    }

    String column(Plan plan, int column) {
        return switch (plan) {
            case Plan.SeqScan p -> stored(p.table(), p.alias(), p.columns()[column]);
            case Plan.IndexScan p -> stored(p.table(), p.alias(), p.columns()[column]);
            case Plan.SystemScan p -> {
                var relation = catalog.relation(p.relation());
                yield relation == null
                        ? "column" + (column + 1)
                        : stored(relation, p.alias(), p.columns()[column]);
            }
            case Plan.FunctionScan p ->
                    qualified(p.alias(), p.width() == 1 ? p.alias() : number(column));
            case Plan.ValuesScan p -> qualified(quoted(p.alias()), number(column));
            case Plan.CteScan p ->
                    qualified(quoted(p.name()), last(subPlans.get(p.plan()), column));
            case Plan.WorkTableScan p -> qualified(p.name(), number(column));
            case Plan.Result p -> over().of(p.expressions().get(column));
            case Plan.Project p -> over(p.input()).of(p.expressions().get(column));
            case Plan.ProjectSet p -> over(p.input()).of(p.expressions().get(column));
            case Plan.NestedLoop p -> joined(p.left(), p.right(), column);
            case Plan.HashJoin p -> joined(p.left(), p.right(), column);
            case Plan.MergeJoin p -> joined(p.left(), p.right(), column);
            case Plan.MergeAppend p -> column(p.inputs().getFirst(), column);
            case Plan.Aggregate p -> aggregated(p, column);
            case Plan.WindowAgg p -> {
                int own = column - p.input().width();
                yield own < 0
                        ? reference(p.input(), column)
                        : over(p.input()).of(p.calls().get(own));
            }
            case Plan.Append p -> column(p.inputs().getFirst(), column);
            case Plan.Children p -> column(p.inputs().getFirst(), column);
            case Plan.SetOp p -> column(p.left(), column);
            case Plan.RecursiveUnion p -> column(p.first(), column);
            case Plan.Modify p -> returned(p).of(p.returning().get(column));
            case Plan.OneTimeFilter _,
                    Plan.Filter _,
                    Plan.Sort _,
                    Plan.Limit _,
                    Plan.Unique _,
                    Plan.Memoize _,
                    Plan.Materialize _,
                    Plan.LockRows _ ->
                    column(input(plan), column);
        };
    }

    /// Returns a formatter for RETURNING, which reads the written row by attribute number.
    ExplainExpressions returned(Plan.Modify modify) {
        return new ExplainExpressions(
                catalog,
                outline,
                expression ->
                        expression instanceof Expr.Slot slot && slot.input() == 0
                                ? written(modify, slot.column())
                                : over(modify.input(), modify.input()).of(expression));
    }

    /// Returns a formatter for ON CONFLICT, which reads the existing row and the excluded row.
    ExplainExpressions conflicting(Plan.Modify modify) {
        return new ExplainExpressions(
                catalog,
                outline,
                expression ->
                        expression instanceof Expr.Slot slot
                                ? (slot.input() == 0 ? quoted(modify.alias()) : "excluded")
                                        + "."
                                        + nameOrNumber(modify.table(), slot.column())
                                : over().of(expression));
    }

    private static String nameOrNumber(Relation table, int position) {
        return position < table.columns().size()
                ? quoted(table.column(position + 1).name())
                : number(position);
    }

    private String written(Plan.Modify modify, int position) {
        var table = modify.table();
        if (position == Plan.Modify.actionOffset(table)) {
            return "MERGE_ACTION()";
        }
        int width = table.columns().size();
        int ofOld = position - Plan.Modify.oldRowOffset(table);
        int column = ofOld < 0 ? position : ofOld % (width + 1);
        int attribute =
                column < width
                        ? column + 1
                        : column == width
                                ? Expr.Var.TABLE_OID
                                : Plan.Modify.WRITTEN_SYSTEM_COLUMNS.get(column - width - 1);
        return stored(
                table, ofOld < 0 ? modify.alias() : ofOld <= width ? "old" : "new", attribute);
    }

    /// Returns the input of a step that changes no column.
    static Plan input(Plan plan) {
        return switch (plan) {
            case Plan.OneTimeFilter p -> p.input();
            case Plan.Filter p -> p.input();
            case Plan.Sort p -> p.input();
            case Plan.Limit p -> p.input();
            case Plan.Unique p -> p.input();
            case Plan.Memoize p -> p.input();
            case Plan.Materialize p -> p.input();
            case Plan.LockRows p -> p.input();
            default -> throw new IllegalStateException("has no single input");
        };
    }

    private String aggregated(Plan.Aggregate plan, int column) {
        int own = column - plan.keys().size();
        var text = over(plan.input());
        if (own < 0) {
            return text.of(plan.keys().get(column));
        }
        return own < plan.aggregates().size() ? text.of(plan.aggregates().get(own)) : "GROUPING()";
    }

    private String joined(Plan left, Plan right, int column) {
        return column < left.width()
                ? reference(left, column)
                : reference(right, column - left.width());
    }

    /// Returns the unqualified name of a plain column, or else a name such as "column1".
    private String last(Plan plan, int column) {
        var text = column(plan, column);
        var name = text.substring(text.lastIndexOf('.') + 1);
        return quoted(name).equals(name) && !name.isEmpty() ? name : number(column);
    }

    private static String number(int column) {
        return "column" + (column + 1);
    }

    private String qualified(String alias, String column) {
        return isQualified ? alias + "." + column : column;
    }

    private String stored(Relation table, String alias, int attribute) {
        var name =
                switch (attribute) {
                    case 0 -> "*";
                    case -1, Plan.ROW_KEY -> "ctid";
                    case -6 -> "tableoid";
                    default -> attribute > 0 ? quoted(table.column(attribute).name()) : "xmin";
                };
        return qualified(quoted(alias), name);
    }

    static String quoted(String name) {
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            boolean isPlain = (c >= 'a' && c <= 'z') || c == '_' || (i > 0 && c >= '0' && c <= '9');
            if (!isPlain) {
                return '"' + name.replace("\"", "\"\"") + '"';
            }
        }
        return name;
    }

    static String join(Query.JoinKind kind) {
        return switch (kind) {
            case INNER -> "Inner";
            case LEFT -> "Left";
            case RIGHT -> "Right";
            case FULL -> "Full";
            case SEMI, SEMI_WITH_PARTNER -> "Semi";
            case ANTI -> "Anti";
        };
    }
}
