package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.Expression.AIndirection;
import dev.mainstay.sql.ast.Expression.ColumnRef;
import dev.mainstay.sql.ast.Expression.Indirection;
import dev.mainstay.sql.ast.ResTarget;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.Query.Target;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Analyzes select lists and RETURNING lists: names the columns, expands `*`, and records the
/// origins of plain columns. PostgreSQL: `parse_target.c`.
final class TargetListAnalyzer {

    /// PostgreSQL's limit.
    private static final int MAX_TARGETS = 1664;

    /// A column that `*` expands to.
    private record Named(Expr expression, String name) {}

    private TargetListAnalyzer() {}

    static List<Target> analyze(QueryScope scope, List<ResTarget> written, ExpressionKind kind) {
        var targets = new ArrayList<Target>(written.size());
        var outer = scope.kind;
        scope.kind = kind;
        for (var item : written) {
            var expression = item.val();
            if (expression == null) {
                throw new AssertionError(item);
            }
            var expanded = star(scope, expression);
            if (expanded != null) {
                expanded.forEach(
                        each -> targets.add(target(scope, each.expression(), each.name())));
                continue;
            }
            var analyzed = ExpressionAnalyzer.analyze(scope, expression);
            var name = item.name();
            targets.add(
                    target(
                            scope,
                            analyzed,
                            name == null ? ResultColumnNames.of(expression, analyzed) : name));
        }
        scope.kind = outer;
        checkLength(targets);
        return targets;
    }

    /// Checks the length of a target list. Junk targets count, so the limit also bounds ORDER BY,
    /// GROUP BY and windows.
    static void checkLength(List<Target> targets) {
        if (targets.size() > MAX_TARGETS) {
            throw new SqlException(
                    SqlState.TOO_MANY_COLUMNS,
                    "target lists can have at most " + MAX_TARGETS + " entries");
        }
    }

    static Target target(QueryScope scope, Expr expression, String name) {
        if (expression instanceof Expr.Var variable) {
            var origin = ColumnOrigins.of(scope, variable);
            if (origin != null) {
                return new Target(expression, name, 0, false, 0, origin.table(), origin.column());
            }
        }
        return new Target(expression, name, 0, false, 0, 0, 0);
    }

    /// Coerces untyped literals in the target list to text.
    static void resolveUnknowns(QueryScope scope, List<Target> targets) {
        for (int i = 0; i < targets.size(); i++) {
            var target = targets.get(i);
            if (target.expression().type() == Oids.UNKNOWN) {
                targets.set(i, target.with(asText(scope, target.expression())));
            }
        }
    }

    static Expr asText(QueryScope scope, Expr expression) {
        return scope.analysis.coercions.toType(expression, Oids.TEXT, -1, CoercionMode.IMPLICIT);
    }

    /// Analyzes the items of a ROW or of a row of VALUES, and expands `*`.
    static List<Expr> expand(QueryScope scope, List<Expression> written) {
        var expressions = new ArrayList<Expr>(written.size());
        for (var expression : written) {
            var expanded = star(scope, expression);
            if (expanded == null) {
                expressions.add(ExpressionAnalyzer.analyze(scope, expression));
            } else {
                expanded.forEach(each -> expressions.add(each.expression()));
            }
        }
        return expressions;
    }

    /// Expands `*`, `t.*` or `(row).*`. Returns null for any other expression.
    private static @Nullable List<Named> star(QueryScope scope, Expression expression) {
        if (expression instanceof ColumnRef(var names, boolean isStar, int location) && isStar) {
            return names.isEmpty()
                    ? everything(scope, location + 1)
                    : table(scope, names, location + 1);
        }
        if (expression instanceof AIndirection(var argument, var steps)
                && steps.getLast() instanceof Indirection.Star) {
            var row =
                    steps.size() == 1
                            ? ExpressionAnalyzer.analyze(scope, argument)
                            : ExpressionAnalyzer.analyze(
                                    scope,
                                    new AIndirection(argument, steps.subList(0, steps.size() - 1)));
            return fields(scope, row, expression.location() + 1);
        }
        return null;
    }

    private static List<Named> everything(QueryScope scope, int location) {
        var found = new ArrayList<Named>();
        boolean hasTable = false;
        for (var item : scope.namespace) {
            if (item.areColumnsVisible()) {
                hasTable = true;
                add(scope, found, item, 0, location);
            }
        }
        if (!hasTable) {
            throw SqlErrors.syntax("SELECT * with no tables specified is not valid").at(location);
        }
        return found;
    }

    private static void add(
            QueryScope scope, List<Named> found, NamespaceItem item, int levelsUp, int location) {
        int all = item.names().size();
        var widths = scope.up(levelsUp).starWidths;
        int width = widths.isEmpty() ? all : widths.getOrDefault(item.entry(), all);
        for (int i = 0; i < width; i++) {
            var name = item.names().get(i);
            if (!name.isEmpty()) {
                found.add(
                        new Named(
                                ColumnLookup.variable(item.columns().get(i), levelsUp, location),
                                name));
            }
        }
    }

    private static List<Named> table(QueryScope scope, List<String> names, int location) {
        int last = names.size() - 1;
        var qualified = new ArrayList<>(names);
        qualified.add("*");
        ColumnReferences.checkDatabase(scope, qualified, location);
        var schema = last > 0 ? names.get(last - 1) : null;
        var found = ColumnLookup.table(scope, schema, names.get(last), location);
        if (found == null) {
            var variable = VariableReferences.row(scope, names, location);
            if (variable != null) {
                return fields(scope, variable, location);
            }
            throw UnknownNameErrors.table(scope, schema, names.get(last), location);
        }
        var list = new ArrayList<Named>();
        add(scope, list, found.item(), found.levelsUp(), location);
        return list;
    }

    private static List<Named> fields(QueryScope scope, Expr row, int location) {
        if (row instanceof Expr.Var variable && variable.attribute() == 0) {
            QueryScope owner = scope;
            for (int i = 0; i < variable.levelsUp() && owner.parent != null; i++) {
                owner = owner.parent;
            }
            var list = new ArrayList<Named>();
            add(scope, list, owner.items.get(variable.entry() - 1), variable.levelsUp(), location);
            return list;
        }
        var fields = RowFieldLookup.of(scope, row);
        if (fields == null) {
            throw row.type() == Oids.RECORD
                    ? SqlErrors.syntax("record type has not been registered")
                    : SqlErrors.wrongObjectType(
                                    "type %s is not composite"
                                            .formatted(scope.analysis.types.name(row.type())))
                            .at(location);
        }
        var list = new ArrayList<Named>();
        for (int i = 0; i < fields.size(); i++) {
            var field = fields.get(i);
            if (!field.name().isEmpty()) {
                list.add(
                        new Named(
                                new Expr.Field(row, i + 1, field.type(), field.typmod(), location),
                                field.name()));
            }
        }
        return list;
    }

    /// Returns the number by which clauses refer to a target, and assigns one if it has none.
    static int group(Query query, int index) {
        var target = query.targets.get(index);
        if (target.group() > 0) {
            return target.group();
        }
        int highest = 0;
        for (var other : query.targets) {
            highest = Math.max(highest, other.group());
        }
        query.targets.set(index, target.withGroup(highest + 1));
        return highest + 1;
    }
}
