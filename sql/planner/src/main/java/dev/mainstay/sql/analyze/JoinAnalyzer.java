package dev.mainstay.sql.analyze;

import dev.mainstay.sql.analyze.NamespaceItem.Column;
import dev.mainstay.sql.ast.TableRef;
import dev.mainstay.sql.ast.TableRef.JoinExpr;
import dev.mainstay.sql.ast.TableRef.JoinType;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Expr.BoolKind;
import dev.mainstay.sql.query.Query.FromItem;
import dev.mainstay.sql.query.Query.JoinKind;
import dev.mainstay.sql.query.RangeEntry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Analyzes a JOIN: its condition, and its result columns, of which those merged by USING or
/// NATURAL come first.
final class JoinAnalyzer {

    private final QueryScope scope;
    private final JoinExpr written;
    private final FromAnalyzer.Item left;
    private final FromAnalyzer.Item right;

    private final List<String> names = new ArrayList<>();

    /// The input column behind each result column; null for a column that the join computes.
    private final List<@Nullable Column> columns = new ArrayList<>();

    private final List<Expr> expressions = new ArrayList<>();

    private JoinAnalyzer(
            QueryScope scope, JoinExpr written, FromAnalyzer.Item left, FromAnalyzer.Item right) {
        this.scope = scope;
        this.written = written;
        this.left = left;
        this.right = right;
    }

    static FromAnalyzer.Item analyze(QueryScope scope, JoinExpr written) {
        var left = side(scope, written, written.larg(), JoinType.RIGHT);
        // LATERAL on the right side may refer to the left side only in an inner or a left join.
        boolean isAllowed =
                written.jointype() == JoinType.INNER || written.jointype() == JoinType.LEFT;
        int outside = scope.namespace.size();
        left.namespace().forEach(item -> scope.namespace.add(item.lateral(true, isAllowed)));
        var right = side(scope, written, written.rarg(), JoinType.LEFT);
        scope.namespace.subList(outside, scope.namespace.size()).clear();
        ColumnLookup.checkNew(left.namespace(), right.namespace());
        return new JoinAnalyzer(scope, written, left, right).join();
    }

    /// @param weak the join type in which this side is the nullable one
    private static FromAnalyzer.Item side(
            QueryScope scope, JoinExpr written, TableRef side, JoinType weak) {
        var outer = scope.recursionBarrier;
        if (written.jointype() == weak || written.jointype() == JoinType.FULL) {
            scope.recursionBarrier = "an outer join";
        }
        var item = FromAnalyzer.item(scope, side);
        scope.recursionBarrier = outer;
        return item;
    }

    private FromAnalyzer.Item join() {
        var using = written.isNatural() ? sharedNames() : written.usingClause();
        var inner = new ArrayList<>(left.namespace());
        inner.addAll(right.namespace());
        var condition = using.isEmpty() ? on(inner) : using(using);
        addRemaining(left.top(), using);
        addRemaining(right.top(), using);
        var item = entry(using.size());
        var namespace = FromAnalyzer.withoutColumns(inner);
        var usingAlias = written.joinUsingAlias();
        if (usingAlias != null) {
            var merged =
                    new NamespaceItem(
                            usingAlias.aliasname(),
                            item.entry(),
                            item.range(),
                            0,
                            List.copyOf(using),
                            item.columns().subList(0, using.size()),
                            true,
                            false,
                            false,
                            true);
            ColumnLookup.checkNew(namespace, List.of(merged));
            namespace.add(merged);
        }
        if (written.alias() != null) {
            // An alias on the join hides all names inside it.
            namespace.clear();
        }
        namespace.add(item.visible(written.alias() != null, true));
        var from = new FromItem.Join(kind(), left.from(), right.from(), condition, item.entry());
        return new FromAnalyzer.Item(from, item, namespace);
    }

    private JoinKind kind() {
        return switch (written.jointype()) {
            case INNER -> JoinKind.INNER;
            case LEFT -> JoinKind.LEFT;
            case RIGHT -> JoinKind.RIGHT;
            case FULL -> JoinKind.FULL;
        };
    }

    private List<String> sharedNames() {
        var shared = new ArrayList<String>();
        for (var name : left.top().names()) {
            if (!name.isEmpty() && right.top().names().contains(name)) {
                shared.add(name);
            }
        }
        return shared;
    }

    private @Nullable Expr on(List<NamespaceItem> inner) {
        var quals = written.quals();
        if (quals == null) {
            return null;
        }
        var outer = scope.namespace;
        scope.namespace = new ArrayList<>(inner);
        try {
            return ExpressionAnalyzer.condition(scope, quals, ExpressionKind.JOIN_ON, "JOIN/ON");
        } finally {
            scope.namespace = outer;
        }
    }

    private Expr using(List<String> using) {
        var conditions = new ArrayList<Expr>();
        for (int i = 0; i < using.size(); i++) {
            var name = using.get(i);
            if (using.subList(0, i).contains(name)) {
                throw new SqlException(
                        SqlState.DUPLICATE_COLUMN,
                        "column name \"" + name + "\" appears more than once in USING clause");
            }
            var a = left.top().columns().get(find(left.top(), name, "left"));
            var b = right.top().columns().get(find(right.top(), name, "right"));
            var equal =
                    scope.analysis
                            .operators
                            .implied()
                            .call(
                                    List.of("="),
                                    ColumnLookup.variable(a, 0, 0),
                                    ColumnLookup.variable(b, 0, 0),
                                    0);
            conditions.add(scope.analysis.coercions.toBoolean(equal, "JOIN/USING"));
            merge(name, a, b);
        }
        return conditions.size() == 1
                ? conditions.getFirst()
                : new Expr.Bool(BoolKind.AND, conditions, 0);
    }

    private static int find(NamespaceItem item, String name, String side) {
        int found = item.names().indexOf(name);
        if (found < 0) {
            throw SqlErrors.undefinedColumn(
                    "column \"%s\" specified in USING clause does not exist in %s table"
                            .formatted(name, side));
        }
        if (found != item.names().lastIndexOf(name)) {
            throw new SqlException(
                    SqlState.AMBIGUOUS_COLUMN,
                    "common column name \"%s\" appears more than once in %s table"
                            .formatted(name, side));
        }
        return found;
    }

    /// Adds a column of USING. Its value comes from the side that cannot be null-extended.
    private void merge(String name, Column a, Column b) {
        var common = scope.analysis.commonType;
        Expr first = ColumnLookup.variable(a, 0, 0);
        Expr second = ColumnLookup.variable(b, 0, 0);
        int type = a.type();
        if (a.type() != b.type()) {
            var both = List.of(first, second);
            type = common.of(both, "JOIN/USING");
            first = common.coerce(first, type, "JOIN/USING");
            second = common.coerce(second, type, "JOIN/USING");
        } else if (a.typmod() != b.typmod()) {
            first = scope.analysis.coercions.toTypmod(first, type, -1, CoercionMode.IMPLICIT);
            second = scope.analysis.coercions.toTypmod(second, type, -1, CoercionMode.IMPLICIT);
        }
        var value =
                switch (written.jointype()) {
                    case INNER ->
                            first instanceof Expr.Var || !(second instanceof Expr.Var)
                                    ? first
                                    : second;
                    case LEFT -> first;
                    case RIGHT -> second;
                    case FULL -> new Expr.Coalesce(type, List.of(first, second), 0);
                };
        names.add(name);
        expressions.add(value);
        columns.add(value instanceof Expr.Var ? value.equals(first) ? a : b : null);
    }

    private void addRemaining(NamespaceItem item, List<String> using) {
        for (int i = 0; i < item.names().size(); i++) {
            var name = item.names().get(i);
            if (!name.isEmpty() && !using.contains(name)) {
                names.add(name);
                columns.add(item.columns().get(i));
                expressions.add(ColumnLookup.variable(item.columns().get(i), 0, 0));
            }
        }
    }

    private NamespaceItem entry(int merged) {
        int place = scope.query.range.size() + 1;
        var types = new ArrayList<Integer>();
        var typmods = new ArrayList<Integer>();
        var visible = new ArrayList<Column>();
        for (int i = 0; i < columns.size(); i++) {
            var expression = expressions.get(i);
            types.add(expression.type());
            typmods.add(expression.typmod());
            var column = columns.get(i);
            visible.add(
                    column == null
                            ? new Column(place, i + 1, expression.type(), expression.typmod())
                            : column);
        }
        var alias = written.alias();
        var shown = alias == null ? "unnamed_join" : alias.aliasname();
        RangeTable.rename("join expression", shown, names, alias);
        var entry = new RangeEntry.Join(kind(), shown, names, types, typmods, expressions, merged);
        return scope.add(entry, 0, visible);
    }
}
