package dev.mainstay.sql.plan;

import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.KeyVersions;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.plan.tree.EntryUse;
import dev.mainstay.sql.plan.tree.IndexCondition;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.plan.tree.Recheck;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.OperatorForm;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.QueryTree;
import dev.mainstay.sql.query.RangeEntry;
import dev.mainstay.sql.query.VirtualColumns;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Plans a statement about one row, named by its primary key, in one pass, because there is nothing
/// to choose. PostgreSQL has no counterpart.
final class FastPath {

    private static final Plan.Cost ONE = new Plan.Cost(0.15, 0.17, 1, 8);

    private final Query query;
    private final PlanContext context;
    private final Relation table;
    private final String alias;
    private final List<Integer> columns = new ArrayList<>();

    private FastPath(Query query, PlanContext context, Relation table, String alias) {
        this.query = query;
        this.context = context;
        this.table = table;
        this.alias = alias;
    }

    /// Returns the plan, or null if the statement needs the full planner.
    static Plan.@Nullable Statement plan(Query query, PlanContext context) {
        if (!isPlain(query)
                || !(query.range.getFirst() instanceof RangeEntry.Table entry)
                || query.where == null
                || !PolicyConditions.written(entry, context.catalog()).isEmpty()) {
            return null;
        }
        var table = entry.descriptor(context.catalog());
        if (table == null
                || table.kind() != RelationKind.TABLE
                || ChildPaths.isNeeded(entry, table, context.catalog())
                || (table.hasVirtualColumns() && readsVirtualColumn(query, table))) {
            return null;
        }
        var primary = table.rowIndex();
        var plan =
                primary == null || KeyVersions.isOutdated(primary, context.catalog())
                        ? null
                        : new FastPath(query, context, table, entry.alias()).plan(primary);
        return plan == null || hasFailingConstant(query, context) ? null : plan;
    }

    private static boolean readsVirtualColumn(Query query, Relation table) {
        var expressions = new ArrayList<Expr>();
        QueryTree.each(query, expressions::add);
        return expressions.stream()
                .anyMatch(expression ->
                        ExprTree.contains(
                                expression,
                                part ->
                                        part instanceof Expr.Var column
                                                && VirtualColumns.isIn(table, column)));
    }

    /// Returns whether a built-in call on constants fails, as the cast of too long a text does. The
    /// full planner raises that error even if no row matches, unless the call is never reached.
    private static boolean hasFailingConstant(Query query, PlanContext context) {
        try {
            QueryTree.each(query, expression -> foldCalls(expression, context));
            return false;
        } catch (SqlException e) {
            if (e.isInterrupt()) {
                throw e;
            }
            return true;
        }
    }

    private static void foldCalls(Expr expression, PlanContext context) {
        boolean isConstantCall =
                ExprTree.function(expression) != 0
                        && !ExprTree.contains(
                                expression,
                                part ->
                                        part instanceof Expr.Var
                                                || part instanceof Expr.Param
                                                || part instanceof Expr.CaseValue
                                                || context.catalog()
                                                                .routine(ExprTree.function(part))
                                                        != null);
        if (!isConstantCall || context.fold(expression) == null) {
            ExprTree.each(expression, part -> foldCalls(part, context));
        }
    }

    private static boolean isPlain(Query query) {
        return query.range.size() == 1
                && query.from.size() == 1
                && query.from.getFirst() instanceof Query.FromItem.Entry only
                && only.sample() == null
                && query.command != Query.Command.INSERT
                && query.command != Query.Command.MERGE
                && query.viewChecks.isEmpty()
                && !query.hasSubLinks
                && !query.hasAggregates
                && !query.hasWindows
                && !query.hasSetReturning
                && query.groupBy.isEmpty()
                && query.groupingSets.isEmpty()
                && query.having == null
                && query.distinct.isEmpty()
                && query.limit == null
                && query.offset == null
                && query.rowMarks.isEmpty()
                && query.setOperation == null
                && query.returning.stream().allMatch(t -> isOrdinary(t.expression()))
                && query.ctes.isEmpty();
    }

    private static boolean isOrdinary(Expr expression) {
        return !ExprTree.contains(
                expression, part -> part instanceof Expr.Var column && column.attribute() <= 0);
    }

    private Plan.@Nullable Statement plan(Index primary) {
        var equal = new @Nullable IndexCondition[primary.parts().size()];
        var rest = new ArrayList<Expr>();
        for (var condition : Simplifier.conjuncts(query.where)) {
            if (!bind(condition, primary, equal)) {
                rest.add(condition);
            }
        }
        var keys = new ArrayList<IndexCondition>(equal.length);
        for (var value : equal) {
            if (value == null) {
                return null;
            }
            keys.add(value);
        }
        var filter = rest.isEmpty() ? null : row(Simplifier.conjunction(rest));
        var root =
                query.command == Query.Command.SELECT
                        ? select(primary, keys, filter)
                        : change(primary, keys, filter);
        return new Plan.Statement(
                query.command,
                root,
                List.of(),
                0,
                Planner.columns(query),
                query.command == Query.Command.SELECT,
                List.of(table.oid()));
    }

    /// Records the value if the condition equates a key column with it by the index's own equality.
    /// Returns whether it did.
    private static boolean bind(Expr condition, Index primary, @Nullable IndexCondition[] equal) {
        if (!(condition instanceof Expr.OperatorCall call)
                || call.kind() != OperatorForm.PLAIN
                || call.arguments().size() != 2) {
            return false;
        }
        var left = call.arguments().getFirst();
        var right = call.arguments().getLast();
        int commuted = BuiltInOperators.get(call.operator()).commutator();
        return bind(call.operator(), left, right, primary, equal)
                || bind(commuted, right, left, primary, equal);
    }

    private static boolean bind(
            int operator, Expr key, Expr value, Index primary, @Nullable IndexCondition[] equal) {
        if (!(Simplifier.withoutRelabel(key) instanceof Expr.Var column)
                || !isConstantOrParameter(value)) {
            return false;
        }
        for (int i = 0; i < equal.length; i++) {
            var part = primary.parts().get(i);
            if (part.column() == column.attribute() && equal[i] == null) {
                int family = OperatorFamilies.family(part);
                if (OperatorFamilies.strategy(operator, family) == OperatorFamilies.EQUAL) {
                    equal[i] = equality(operator, key, value);
                }
                return equal[i] != null;
            }
        }
        return false;
    }

    /// Returns null if the value may equal several keys, or is a row of another type.
    private static @Nullable IndexCondition equality(int operator, Expr key, Expr value) {
        var types = BuiltInOperators.get(operator);
        if (!IndexBoundValues.isExact(types.right(), types.left())
                || (types.left() == Oids.RECORD && key.type() != value.type())) {
            return null;
        }
        var operand = new IndexCondition.Operand(value, types.right(), types.left());
        return new IndexCondition.Comparison(IndexCondition.Strategy.EQUAL, operand, false);
    }

    /// Returns whether the value is a constant or a parameter. Calls are left to the full planner,
    /// which folds them.
    private static boolean isConstantOrParameter(Expr value) {
        return value instanceof Expr.Const
                || value instanceof Expr.Param
                || (value instanceof Expr.Relabel label && isConstantOrParameter(label.argument()));
    }

    private Plan select(Index primary, List<IndexCondition> keys, @Nullable Expr filter) {
        var results = new ArrayList<Expr>(query.targets.size());
        boolean isPlain = true;
        for (var target : query.targets) {
            if (!target.isJunk()) {
                var result = row(target.expression());
                isPlain &= result instanceof Expr.Slot slot && slot.column() == results.size();
                results.add(result);
            }
        }
        var scan = scan(primary, keys, filter);
        return isPlain && columns.size() == results.size()
                ? scan
                : new Plan.Project(scan, results, ONE);
    }

    private Plan change(Index primary, List<IndexCondition> keys, @Nullable Expr filter) {
        int[] updated = new int[query.targets.size()];
        var values = new ArrayList<Expr>(updated.length);
        for (var target : query.targets) {
            updated[values.size()] = target.attribute();
            values.add(row(target.expression()));
        }
        var returning = new ArrayList<Expr>(query.returning.size());
        for (var target : query.returning) {
            returning.add(written(target.expression()));
        }
        int read = columns.size();
        columns.add(Plan.ROW_KEY);
        columns.add(Plan.ROW_REVISION);
        var scan = scan(primary, keys, filter);
        return new Plan.Modify(
                query.command,
                table,
                alias,
                scan,
                updated,
                values,
                read,
                RowRuleReader.read(table, context),
                recheck(),
                null,
                returning,
                ONE);
    }

    /// Builds the recheck. Key columns that the scan does not produce are appended to its row.
    private Recheck recheck() {
        var condition = query.where == null ? null : row(query.where);
        int[] positions = new int[columns.size()];
        int[] attributes = new int[positions.length];
        for (int i = 0; i < positions.length; i++) {
            positions[i] = i;
            attributes[i] = columns.get(i);
        }
        return new Recheck(
                positions.length,
                List.of(new Recheck.Table(positions, attributes, false)),
                Recheck.Join.inner(List.of(), condition));
    }

    private Plan scan(Index primary, List<IndexCondition> keys, @Nullable Expr filter) {
        return new Plan.IndexScan(
                table,
                alias,
                primary,
                columns.stream().mapToInt(Integer::intValue).toArray(),
                keys,
                List.of(),
                false,
                true,
                EntryUse.NONE,
                filter,
                ONE);
    }

    /// Rewrites an expression over the scan's output, and adds the columns it needs to that output.
    private Expr row(Expr expression) {
        if (!(expression instanceof Expr.Var column)) {
            return expression instanceof Expr.Const || expression instanceof Expr.Param
                    ? expression
                    : ExprTree.map(expression, this::row);
        }
        int position = columns.indexOf(column.attribute());
        if (position < 0) {
            position = columns.size();
            columns.add(column.attribute());
        }
        return new Expr.Slot(0, position, column.type(), column.typmod());
    }

    private Expr written(Expr expression) {
        return expression instanceof Expr.Var column
                ? new Expr.Slot(0, column.attribute() - 1, column.type(), column.typmod())
                : ExprTree.map(expression, this::written);
    }
}
