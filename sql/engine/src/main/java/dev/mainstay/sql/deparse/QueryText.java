package dev.mainstay.sql.deparse;

import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.Query.SetOperation;
import dev.mainstay.sql.query.RangeEntry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes a SELECT with all its clauses, and the WITH and RETURNING of other statements.
final class QueryText {

    private final SqlWriter out;
    private final Query query;

    /// The names of the result columns. Columns beyond this list keep the query's own names.
    private final List<String> columns;

    /// Whether the column names are visible from outside, and so must be written.
    private final boolean areNamesSeen;

    private QueryText(SqlWriter out, Query query, List<String> columns, boolean areNamesSeen) {
        this.out = out;
        this.query = query;
        this.columns = columns;
        this.areNamesSeen = areNamesSeen;
    }

    static void write(SqlWriter out, Query query, List<String> columns, boolean areNamesSeen) {
        out.nested(
                query,
                level -> {
                    level.resultNames = columns;
                    new QueryText(out, query, columns, areNamesSeen).all();
                });
    }

    /// Returns the names of the result columns.
    static List<String> names(Query query) {
        return (query.command == Query.Command.SELECT ? query.targets : query.returning)
                .stream().filter(target -> !target.isJunk()).map(Query.Target::name).toList();
    }

    private void all() {
        if (!query.ctes.isEmpty()) {
            CteText.write(out, query);
        }
        if (query.command != Query.Command.SELECT) {
            var statement = new ModifyText(out, query);
            statement.write();
            if (!query.returning.isEmpty()) {
                statement.beginReturning();
                targets(query.returning);
            }
            return;
        }
        var operation = query.setOperation;
        if (operation == null) {
            select();
        } else {
            operation(operation, areNamesSeen);
        }
        if (!query.orderBy.isEmpty()) {
            out.clause(" ORDER BY ", 1);
            ClauseText.orderBy(out, query, query.orderBy, operation != null);
        }
        limits();
        for (var mark : query.rowMarks) {
            if (!mark.isPushedDown()) {
                lock(mark);
            }
        }
    }

    private void limits() {
        if (query.offset != null) {
            out.clause(" OFFSET ", 0);
            ExpressionText.write(out, query.offset, false);
        }
        if (query.limit == null) {
            return;
        }
        if (query.isWithTies) {
            out.clause(" FETCH FIRST ", 0);
            out.add("(");
            ExpressionText.write(out, query.limit, false);
            out.add(") ROWS WITH TIES");
            return;
        }
        out.clause(" LIMIT ", 0);
        if (query.limit instanceof Expr.Const constant && constant.value() == null) {
            out.add("ALL");
        } else {
            ExpressionText.write(out, query.limit, false);
        }
    }

    private void lock(Query.RowMark mark) {
        out.clause(
                switch (mark.strength()) {
                    case UPDATE -> " FOR UPDATE";
                    case NO_KEY_UPDATE -> " FOR NO KEY UPDATE";
                    case SHARE -> " FOR SHARE";
                    case KEY_SHARE -> " FOR KEY SHARE";
                },
                0);
        out.add(" OF ").name(String.valueOf(out.query().table(mark.entry())));
        out.add(
                switch (mark.waiting()) {
                    case NOWAIT -> " NOWAIT";
                    case SKIP_LOCKED -> " SKIP LOCKED";
                    case BLOCK -> "";
                });
    }

    private void select() {
        if (out.style.isIndented()) {
            out.indent(SqlWriter.CLAUSE);
            out.add(" ");
        }
        var values = onlyValues();
        if (values != null) {
            values(out, values);
            return;
        }
        out.add("SELECT");
        if (query.isDistinctOn) {
            out.add(" DISTINCT ON (");
            for (int i = 0; i < query.distinct.size(); i++) {
                out.add(i == 0 ? "" : ", ");
                ClauseText.item(out, query, query.distinct.get(i).group(), false);
            }
            out.add(")");
        } else if (!query.distinct.isEmpty()) {
            out.add(" DISTINCT");
        }
        targets(query.targets);
        FromText.write(out, " FROM ", query.from);
        if (query.where != null) {
            out.clause(" WHERE ", 1);
            ExpressionText.write(out, query.where, false);
        }
        if (!query.groupBy.isEmpty() || !query.groupingSets.isEmpty()) {
            out.clause(" GROUP BY ", 1);
            GroupText.write(out, query);
        }
        if (query.having != null) {
            out.clause(" HAVING ", 0);
            ExpressionText.write(out, query.having, false);
        }
        WindowText.clause(out, query);
    }

    /// Returns the rows if the query is a bare VALUES list, or else null.
    private @Nullable List<List<Expr>> onlyValues() {
        if (query.range.size() != 1
                || !(query.range.getFirst() instanceof RangeEntry.Values values)
                || query.targets.size() != values.columns().size()) {
            return null;
        }
        for (int i = 0; i < query.targets.size(); i++) {
            if (!name(i, query.targets.get(i)).equals(values.columns().get(i))) {
                return null;
            }
        }
        return values.rows();
    }

    static void values(SqlWriter out, List<List<Expr>> rows) {
        out.add("VALUES ");
        for (int i = 0; i < rows.size(); i++) {
            out.add(i == 0 ? "(" : ", (");
            for (int j = 0; j < rows.get(i).size(); j++) {
                out.add(j == 0 ? "" : ",");
                ExpressionText.writeItem(out, rows.get(i).get(j), false);
            }
            out.add(")");
        }
    }

    private String name(int column, Query.Target target) {
        return column < columns.size() ? columns.get(column) : target.name();
    }

    private void targets(List<Query.Target> targets) {
        int column = 0;
        boolean isBroken = false;
        for (var target : targets) {
            if (target.isJunk()) {
                continue;
            }
            out.add(column == 0 ? " " : ", ");
            var name = name(column, target);
            isBroken = out.item(column > 0, isBroken, () -> target(target, name));
            column++;
        }
    }

    private void target(Query.Target target, String name) {
        String given;
        if (target.expression() instanceof Expr.Var variable) {
            given = ColumnText.write(out, variable, true);
        } else {
            ExpressionText.write(out, target.expression(), true);
            // A literal is written with a cast, which would name the column when it is read back.
            boolean isRenamed = out.style.isExact() && target.expression() instanceof Expr.Const;
            given = areNamesSeen || isRenamed ? null : "?column?";
        }
        if (!name.equals(given)) {
            out.add(" AS ").name(name);
        }
    }

    private void operation(SetOperation operation, boolean isSeen) {
        switch (operation) {
            case SetOperation.Leaf(int entry) -> {
                if (query.range.get(entry - 1) instanceof RangeEntry.Subquery leaf) {
                    arm(leaf.query(), isSeen);
                }
            }
            case SetOperation.Node node -> {
                out.descend(1);
                left(node, isSeen);
                out.add(
                        switch (node.kind()) {
                            case UNION -> "UNION ";
                            case INTERSECT -> "INTERSECT ";
                            case EXCEPT -> "EXCEPT ";
                        });
                out.add(node.isAll() ? "ALL " : "");
                right(node);
                out.ascend(1);
            }
        }
    }

    /// Writes one operand of a set operation. Omits the subquery that the analyzer added to coerce
    /// columns, and writes a nested set operation as part of the current one.
    private void arm(Query arm, boolean isSeen) {
        var inner = converted(arm);
        if (inner != null) {
            out.nested(arm, _ -> arm(inner, isSeen));
        } else if (isBare(arm) && arm.setOperation != null) {
            var operation = arm.setOperation;
            out.nested(
                    arm,
                    _ -> new QueryText(out, arm, columns, isSeen).operation(operation, isSeen));
        } else {
            leaf(arm, isSeen);
        }
    }

    /// Returns the inner query if `arm` only coerces that query's columns, or else null.
    private static @Nullable Query converted(Query arm) {
        if (arm.range.size() != 1
                || !(arm.range.getFirst() instanceof RangeEntry.Subquery entry)
                || !entry.alias().equals("unnamed_subquery")
                || !isBare(arm)) {
            return null;
        }
        for (int i = 0; i < arm.targets.size(); i++) {
            if (!(CastNode.withoutImplicit(arm.targets.get(i).expression())
                            instanceof Expr.Var column)
                    || column.attribute() != i + 1) {
                return null;
            }
        }
        return entry.query();
    }

    private static boolean isBare(Query query) {
        return query.ctes.isEmpty()
                && query.where == null
                && query.orderBy.isEmpty()
                && query.rowMarks.isEmpty()
                && query.offset == null
                && query.limit == null;
    }

    /// Returns the set operation nested in one operand, or null.
    private static SetOperation.@Nullable Node inner(Query query, SetOperation side) {
        if (!(side instanceof SetOperation.Leaf(int entry))) {
            return (SetOperation.Node) side;
        }
        var arm = ((RangeEntry.Subquery) query.range.get(entry - 1)).query();
        var inner = converted(arm);
        var found = inner == null ? arm : inner;
        return isBare(found) && found.setOperation != null
                ? inner(found, found.setOperation)
                : null;
    }

    private void leaf(Query leaf, boolean isSeen) {
        boolean isWrapped =
                !leaf.ctes.isEmpty()
                        || !leaf.orderBy.isEmpty()
                        || !leaf.rowMarks.isEmpty()
                        || leaf.offset != null
                        || leaf.limit != null
                        || leaf.setOperation != null;
        out.add(isWrapped ? "(" : "");
        write(out, leaf, columns, isSeen);
        out.add(isWrapped ? ")" : "");
    }

    private void left(SetOperation.Node node, boolean isSeen) {
        var left = inner(query, node.left());
        boolean isWrapped =
                left != null && (left.kind() != node.kind() || left.isAll() != node.isAll());
        if (isWrapped) {
            out.add("(");
            out.clause("", SqlWriter.CLAUSE, 0, 0);
        }
        operation(node.left(), isSeen);
        if (isWrapped) {
            out.clause(") ", -SqlWriter.CLAUSE, 0, 0);
        } else if (out.style.isIndented()) {
            out.clause("", 0, 0, 0);
        } else {
            out.add(" ");
        }
    }

    private void right(SetOperation.Node node) {
        boolean isWrapped = inner(query, node.right()) != null;
        int more = isWrapped ? SqlWriter.CLAUSE : 0;
        out.add(isWrapped ? "(" : "");
        out.clause("", more, 0, 0);
        operation(node.right(), false);
        out.indent(-more);
        if (isWrapped) {
            out.clause(")", 0, 0, 0);
        }
    }
}
