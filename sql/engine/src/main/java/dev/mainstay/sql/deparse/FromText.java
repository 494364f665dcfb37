package dev.mainstay.sql.deparse;

import dev.mainstay.sql.catalog.Shape18;
import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.function.ProcedureCatalog;
import dev.mainstay.sql.kind.SqlJsonForm;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.OperatorForm;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.Query.FromItem;
import dev.mainstay.sql.query.RangeEntry;
import dev.mainstay.sql.query.SqlJsonCalls;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Writes the FROM clause.
final class FromText {

    private final SqlWriter out;
    private final DeparseLevel level;

    private FromText(SqlWriter out) {
        this.out = out;
        this.level = out.query();
    }

    static void write(SqlWriter out, String word, List<FromItem> items) {
        var text = new FromText(out);
        boolean isFirst = true;
        for (var item : items) {
            if (isFirst) {
                out.clause(word, 2);
                text.item(item);
            } else {
                out.add(", ");
                out.item(true, false, () -> text.item(item));
            }
            isFirst = false;
        }
    }

    private void item(FromItem item) {
        switch (item) {
            case FromItem.Entry(int entry, var sample) -> {
                table(entry);
                if (sample instanceof Expr.FunctionCall method) {
                    sample(method);
                }
            }
            case FromItem.Join join -> {
                out.descend(1);
                join(join);
                out.ascend(1);
            }
        }
    }

    private void sample(Expr.FunctionCall method) {
        out.add(
                " TABLESAMPLE "
                        + Objects.requireNonNull(BuiltInProcedures.of(method.function())).name());
        for (int i = 0; i < method.arguments().size(); i++) {
            out.add(i == 0 ? " (" : " REPEATABLE (");
            ExpressionText.write(out, method.arguments().get(i), false);
            out.add(")");
        }
    }

    private void table(int number) {
        var entry = level.entry(number);
        boolean isNamed = true;
        int relation = DeparseLevel.relation(entry);
        if (relation != 0) {
            out.add(entry instanceof RangeEntry.Table table && table.isOnly() ? "ONLY " : "");
            var found = out.names.relation(relation);
            if (out.names.objects().marksShape(found)) {
                out.add(Shape18.SCHEMA + "." + found.name());
            } else {
                out.add(out.names.qualified(found, isCte(found.name())));
            }
            isNamed = !found.name().equals(level.table(number));
        } else {
            switch (entry) {
                case RangeEntry.Subquery e -> {
                    out.add(e.isLateral() ? "LATERAL (" : "(");
                    QueryText.write(out, e.query(), List.of(), true);
                    out.add(")");
                }
                case RangeEntry.Function e -> functions(e, number);
                case RangeEntry.Values e -> {
                    out.add(out.style.isIndented() ? "( " : "(");
                    QueryText.values(out, e.rows());
                    out.add(")");
                }
                case RangeEntry.CteReference e -> {
                    out.name(e.name());
                    isNamed = !e.name().equals(level.table(number));
                }
                case RangeEntry.Table _, RangeEntry.Join _ ->
                        throw new IllegalStateException(entry.alias());
            }
        }
        var columns = level.columns().list(number);
        if (entry instanceof RangeEntry.Function e && isPlainJsonTable(e, columns)) {
            var name = String.valueOf(level.table(number));
            out.add(name.equals("json_table") ? "" : " " + out.names.objects().quote(name));
            return;
        }
        if (isNamed || !columns.isEmpty()) {
            out.add(" ").name(String.valueOf(level.table(number)));
        }
        if (entry instanceof RangeEntry.Function e && definesColumns(e) && !isRowsFrom(e, number)) {
            definitions(e, 0, columns);
        } else {
            aliases(number);
        }
    }

    /// Returns true for a JSON_TABLE whose columns need no aliases.
    private boolean isPlainJsonTable(RangeEntry.Function entry, List<String> columns) {
        return !out.style.isExact()
                && SqlJsonCalls.form(entry.calls().getFirst()) == SqlJsonForm.TABLE
                && columns.equals(entry.ownNames());
    }

    private void aliases(int entry) {
        names("(", level.columns().list(entry));
        names(" AS (", level.columns().fields(entry));
    }

    private void names(String opening, List<String> names) {
        if (!names.isEmpty()) {
            out.add(opening).list(names);
            out.add(")");
        }
    }

    private boolean isCte(String name) {
        for (var at = level; at != null; at = at.parent) {
            if (at.query.ctes.stream().anyMatch(cte -> cte.name().equals(name))) {
                return true;
            }
        }
        return false;
    }

    /// Returns true if the call returns `record` without OUT parameters, and so needs a column
    /// definition list.
    private boolean isUndefined(Expr call) {
        return call.type() == Oids.RECORD
                && SqlJsonCalls.form(call) == null
                && call instanceof Expr.FunctionCall function
                && ProcedureCatalog.get(out.catalog(), function.function()).allTypes().isEmpty();
    }

    private boolean definesColumns(RangeEntry.Function entry) {
        return entry.calls().stream().anyMatch(this::isUndefined);
    }

    private boolean isRowsFrom(RangeEntry.Function entry, int number) {
        // A column definition list in the alias leaves no place for other names.
        boolean needsAliases =
                entry.hasOrdinality()
                        || !entry.ownNames().equals(entry.columns())
                        || (out.style.isExact()
                                && !entry.ownNames().equals(level.columns().list(number)));
        return entry.calls().size() > 1 || (definesColumns(entry) && needsAliases);
    }

    private void functions(RangeEntry.Function entry, int number) {
        out.add(entry.isLateral() ? "LATERAL " : "");
        if (!isRowsFrom(entry, number)) {
            call(entry.calls().getFirst());
        } else if (entry.calls().stream().allMatch(this::isUnnest)) {
            out.add("UNNEST(");
            var arrays = new ArrayList<Expr>();
            entry.calls().forEach(call -> arrays.addAll(((Expr.FunctionCall) call).arguments()));
            out.expressions(arrays, true);
            out.add(")");
        } else {
            rowsFrom(entry);
        }
        out.add(entry.hasOrdinality() ? " WITH ORDINALITY" : "");
    }

    private void rowsFrom(RangeEntry.Function entry) {
        out.add("ROWS FROM(");
        int first = 0;
        for (int i = 0; i < entry.calls().size(); i++) {
            out.add(i == 0 ? "" : ", ");
            call(entry.calls().get(i));
            int width = entry.widths().get(i);
            if (isUndefined(entry.calls().get(i))) {
                out.add(" AS ");
                definitions(entry, first, entry.ownNames().subList(first, first + width));
            }
            first += width;
        }
        out.add(")");
    }

    private boolean isUnnest(Expr call) {
        return call instanceof Expr.FunctionCall function
                && ProcedureCatalog.get(out.catalog(), function.function())
                        .source()
                        .equals("array_unnest");
    }

    /// Returns whether the grammar takes the expression's text where it wants a function call.
    static boolean looksLikeCall(Expr expression) {
        return switch (expression) {
            case Expr.FunctionCall _ ->
                    CastNode.of(expression) == null
                            && SqlJsonCalls.form(expression) != SqlJsonForm.IS_JSON;
            case Expr.Coalesce _, Expr.MinMax _, Expr.SqlValue _ -> true;
            case Expr.OperatorCall e -> e.kind() == OperatorForm.NULLIF;
            default -> false;
        };
    }

    /// Writes a function in FROM. Anything that does not look like a call is wrapped in CAST.
    private void call(Expr expression) {
        boolean isCall = looksLikeCall(expression);
        out.add(isCall ? "" : "CAST(");
        ExpressionText.write(out, expression, isCall);
        if (!isCall) {
            out.add(" AS " + out.names.type(expression.type(), expression.typmod()) + ")");
        }
    }

    private void definitions(RangeEntry.Function entry, int first, List<String> names) {
        for (int i = 0; i < names.size(); i++) {
            out.add(i == 0 ? "(" : ", ").name(names.get(i));
            int type = entry.types().get(first + i);
            out.add(" " + out.names.type(type, entry.typmods().get(first + i)));
            int collation = entry.collations().get(first + i);
            if (collation != 0) {
                out.collate(collation);
            }
        }
        out.add(")");
    }

    private void join(FromItem.Join join) {
        var entry = join.entry() == 0 ? null : (RangeEntry.Join) level.entry(join.entry());
        boolean isNamed = entry != null && !DeparseLevel.isUnnamed(entry);
        boolean isWrapped = !out.style.isPretty() || isNamed;
        out.add(isWrapped ? "(" : "");
        if (isNamed) {
            level.openJoins.add(join.entry());
        }
        item(join.left());
        out.clause(word(join), -SqlWriter.CLAUSE, SqlWriter.CLAUSE, SqlWriter.PART);
        boolean isRightWrapped = out.style.isPretty() && isPlainJoin(join.right());
        out.add(isRightWrapped ? "(" : "");
        item(join.right());
        out.add(isRightWrapped ? ")" : "");
        condition(join, entry == null ? 0 : entry.mergedColumns());
        level.openJoins.remove(join.entry());
        out.add(isWrapped ? ")" : "");
        if (isNamed) {
            out.add(" ").name(String.valueOf(level.table(join.entry())));
            aliases(join.entry());
        }
    }

    private boolean isPlainJoin(FromItem item) {
        return item instanceof FromItem.Join join
                && (join.entry() == 0 || DeparseLevel.isUnnamed(level.entry(join.entry())));
    }

    private static String word(FromItem.Join join) {
        return switch (join.kind()) {
            case INNER -> join.condition() == null ? " CROSS JOIN " : " JOIN ";
            case LEFT -> " LEFT JOIN ";
            case RIGHT -> " RIGHT JOIN ";
            case FULL -> " FULL JOIN ";
            case SEMI, SEMI_WITH_PARTNER, ANTI ->
                    throw new IllegalStateException(join.kind().name());
        };
    }

    private void condition(FromItem.Join join, int merged) {
        if (merged > 0) {
            OperatorText.checkImplied(out, join.condition());
            out.add(" USING (");
            for (int i = 1; i <= merged; i++) {
                out.add(i == 1 ? "" : ", ");
                out.name(String.valueOf(level.columns().of(join.entry(), i)));
            }
            out.add(")");
        } else if (join.condition() != null) {
            out.add(" ON ");
            out.open();
            ExpressionText.write(out, join.condition(), false);
            out.close();
        } else if (join.kind() != Query.JoinKind.INNER) {
            out.add(" ON TRUE");
        }
    }
}
