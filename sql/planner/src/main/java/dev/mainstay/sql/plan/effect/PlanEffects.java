package dev.mainstay.sql.plan.effect;

import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.UserCast;
import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.function.CollatedOperators;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.kind.Volatility;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.plan.tree.PlanTree;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.QueryTree;
import dev.mainstay.sql.query.RangeEntry;
import dev.mainstay.sql.type.Oids;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The [Effect]s of a query, a plan or an expression. The switches have no default, so a new kind
/// of step or expression must declare its effects here.
public final class PlanEffects {

    /// Text search sends notices about its input.
    private static final Set<Integer> SEARCH_TYPES =
            Set.of(Oids.TSVECTOR, Oids.TSQUERY, Oids.REGCONFIG, Oids.REGDICTIONARY);

    private final CatalogView catalog;
    private final Set<Effect> found = EnumSet.noneOf(Effect.class);

    /// Whether an INSERT takes all rows of the current step. An early sequence value is then wasted
    /// only if the statement fails.
    private boolean feedsInsert;

    public PlanEffects(CatalogView catalog) {
        this.catalog = catalog;
    }

    public boolean has(Effect effect) {
        return found.contains(effect);
    }

    public boolean allows(Effect.Shortcut shortcut) {
        return found.stream().noneMatch(effect -> effect.ruledOut.contains(shortcut));
    }

    /// Returns whether a query only reports on the node or the cluster, and so must answer without
    /// a majority. A query of the catalog alone decides what a migration does, and must never be
    /// stale.
    public boolean isDiagnostic() {
        return allows(Effect.Shortcut.DIAGNOSIS) && (has(Effect.STATUS) || !has(Effect.LOOKUP));
    }

    /// Adds a query, which still has the calls that the planner folds away.
    public void addQuery(Query query) {
        addIf(query.command != Query.Command.SELECT || !query.rowMarks.isEmpty(), Effect.ROW_LOCK);
        addIf(!query.ctes.isEmpty(), Effect.SUBQUERY);
        for (var entry : query.range) {
            switch (entry) {
                case RangeEntry.Table table -> addRelation(table.relation());
                case RangeEntry.Subquery inner
                        when inner.view() == 0 || CatalogKeys.isUserDefined(inner.view()) -> {
                    addIf(inner.view() != 0, Effect.READ);
                    addQuery(inner.query());
                }
                case RangeEntry.Subquery builtIn -> addRelation(builtIn.view());
                case RangeEntry.Join _,
                        RangeEntry.Function _,
                        RangeEntry.Values _,
                        RangeEntry.CteReference _ -> {}
            }
        }
        query.ctes.forEach(cte -> addQuery(cte.query()));
        QueryTree.each(query, this::addExpression);
    }

    private void addRelation(int oid) {
        var relation = CatalogKeys.isUserDefined(oid) ? null : catalog.relation(oid);
        found.add(relation == null ? Effect.READ : BuiltInEffects.read(relation));
    }

    /// Adds a step and its inputs, without the plans of subqueries. Returns this object.
    public PlanEffects addPlan(Plan step) {
        boolean outer = feedsInsert;
        PlanTree.expressions(step, this::addExpression);
        switch (step) {
            case Plan.Modify modify -> {
                addWrite(modify.table(), modify.rules());
                feedsInsert = modify.command() == Query.Command.INSERT;
            }
            case Plan.LockRows _ -> {
                found.add(Effect.ROW_LOCK);
                feedsInsert = false;
            }
            case Plan.SystemScan scan -> {
                addRelation(scan.relation());
                addIf(CatalogKeys.isUserDefined(scan.relation()), Effect.SEES_DRAWS);
            }
            case Plan.SeqScan _, Plan.IndexScan _ -> found.add(Effect.READ);
            case Plan.CteScan _, Plan.WorkTableScan _ -> found.add(Effect.SUBQUERY);
            case Plan.FunctionScan scan ->
                    scan.calls().forEach(call -> addConversions(call, scan.types()));
            case Plan.Result _, Plan.ValuesScan _ -> {}
            case Plan.Project _, Plan.ProjectSet _, Plan.Filter _, Plan.OneTimeFilter _ -> {}
            case Plan.NestedLoop _, Plan.HashJoin _, Plan.MergeJoin _ -> {}
            case Plan.Sort _, Plan.Limit _, Plan.Unique _, Plan.Aggregate _, Plan.WindowAgg _ -> {}
            case Plan.Append _, Plan.MergeAppend _, Plan.Children _, Plan.SetOp _ -> {}
            case Plan.RecursiveUnion _, Plan.Materialize _, Plan.Memoize _ -> {}
        }
        PlanTree.inputs(step).forEach(this::addPlan);
        feedsInsert = outer;
        return this;
    }

    private void addWrite(Relation table, Plan.RowRules rules) {
        found.add(Effect.ROW_LOCK);
        // A partition may have triggers and checks of its own.
        addIf(table.isPartitioned() || !table.triggers().isEmpty(), Effect.HIDDEN_READ);
        addIf(table.kind() != RelationKind.TABLE, Effect.ORDERED);
        for (var trigger : table.triggers()) {
            addIf(trigger.firesBeforeWrite(), Effect.ORDERED);
            // A WHEN clause is evaluated as each row is written.
            addIf(trigger.condition() != null, Effect.SEES_DRAWS);
        }
        rules.generated().values().forEach(this::addExpression);
        rules.checks().values().forEach(this::addExpression);
        rules.views().forEach(check -> addExpression(check.condition()));
        for (var index : rules.indexes().values()) {
            index.parts().forEach(this::addExpression);
            addExpression(index.predicate());
        }
    }

    public void addExpression(@Nullable Expr node) {
        if (node == null) {
            return;
        }
        addType(node.type());
        addConversions(node, List.of());
        switch (node) {
            case Expr.FunctionCall call ->
                    addFunction(
                            call.function(),
                            call.arguments().stream().allMatch(Expr.Const.class::isInstance));
            case Expr.OperatorCall call -> addOperator(call.operator(), call.function());
            case Expr.ScalarArrayCall call -> addOperator(call.operator(), call.function());
            case Expr.AggregateCall call -> addAggregate(call.function());
            case Expr.WindowCall call -> addAggregate(call.function());
            case Expr.SubLink link -> {
                found.add(Effect.SUBQUERY);
                addQuery(link.query());
            }
            case Expr.SubPlan _ -> found.add(Effect.SUBQUERY);
            case Expr.NextValue _ -> add(Effect.DRAW);
            case Expr.Var column -> addIf(column.attribute() <= 0, Effect.LEAK);
            // The check of a domain may call a user's function, and the input of a user's type may
            // check a domain.
            case Expr.CoerceToDomain _ -> found.add(Effect.ORDERED);
            case Expr.CoerceViaText cast -> {
                addIf(CatalogKeys.isUserDefined(cast.type()), Effect.ORDERED);
                addIf(cast.type() != Oids.TEXT && cast.type() != Oids.VARCHAR, Effect.LEAK);
            }
            // Only built-in operators belong to a btree family, and can compare rows.
            case Expr.RowCompare _ -> {}
            case Expr.Const _, Expr.Param _, Expr.Slot _, Expr.SqlValue _, Expr.Default _ -> {}
            case Expr.Bool _, Expr.NullTest _, Expr.BooleanTest _, Expr.Grouping _ -> {}
            case Expr.Case _, Expr.CaseValue _, Expr.Coalesce _, Expr.MinMax _ -> {}
            case Expr.ArrayOf _, Expr.Subscript _, Expr.Row _, Expr.Field _, Expr.FieldStore _ -> {}
            case Expr.Relabel _, Expr.Collate _, Expr.CoerceArray _ -> {}
        }
        ExprTree.each(node, this::addExpression);
    }

    /// Adds the type of a value. Any user's type except an enum may contain a domain.
    public void addType(int oid) {
        var type = catalog.type(oid);
        if (CatalogKeys.isUserDefined(oid)) {
            // `to_json` calls the function of a cast to json.
            boolean isPlain =
                    type != null
                            && type.kind() == TypeKind.ENUM
                            && UserCast.find(catalog, oid, Oids.JSON) == null;
            add(isPlain ? Effect.READ : Effect.HIDDEN_READ);
        } else if (type != null) {
            addIf(type.name().startsWith("reg") || type.name().startsWith("_reg"), Effect.LOOKUP);
            addIf(SEARCH_TYPES.contains(oid), Effect.LEAK);
        }
    }

    /// A stable built-in function may run a user's code: `json_populate_record` checks the domains
    /// in its result, and `to_json` calls the casts of its argument.
    ///
    /// @param columns the types of the result's columns, for a call in FROM
    private void addConversions(Expr node, List<Integer> columns) {
        if (!(node instanceof Expr.FunctionCall call)) {
            return;
        }
        var builtIn = BuiltInProcedures.of(call.function());
        if (builtIn != null && builtIn.volatility() == Volatility.STABLE) {
            addIf(
                    hasUserCode(call.type())
                            || columns.stream().anyMatch(this::hasUserCode)
                            || call.arguments().stream()
                                    .anyMatch(argument -> hasUserCode(argument.type())),
                    Effect.ORDERED);
        }
    }

    /// Returns whether a type or one of its parts has a domain's check or a cast to json.
    private boolean hasUserCode(int oid) {
        var type = CatalogKeys.isUserDefined(oid) ? catalog.type(oid) : null;
        if (type == null) {
            return false;
        }
        var own = type.isArray() ? null : catalog.userType(oid);
        var row = catalog.relationOfType(oid);
        return UserCast.find(catalog, oid, Oids.JSON) != null
                || hasUserCode(type.element())
                || (own != null && (!own.checks().isEmpty() || hasUserCode(own.base())))
                || (row != null
                        && row.columns().stream()
                                .anyMatch(column ->
                                        !column.isDropped() && hasUserCode(column.type())));
    }

    /// A built-in operator reads nothing stored, but a user's operator may call any function.
    private void addOperator(int operator, int function) {
        var builtIn = BuiltInProcedures.of(function);
        if (builtIn == null || CatalogKeys.isUserDefined(CollatedOperators.plain(operator))) {
            addFunction(function, false);
        } else {
            found.addAll(BuiltInEffects.actions(builtIn));
        }
    }

    /// A user's aggregate is declared immutable, whatever its support functions do.
    private void addAggregate(int oid) {
        var routine = CatalogKeys.isUserDefined(oid) ? catalog.routine(oid) : null;
        var aggregate = routine == null ? null : routine.aggregate();
        addIf(routine != null, Effect.HIDDEN_READ);
        if (aggregate != null) {
            Stream.concat(Stream.of(aggregate.plain()), Stream.ofNullable(aggregate.moving()))
                    .flatMap(way -> Stream.of(way.transition(), way.inverse(), way.finalFunction()))
                    .forEach(function -> addFunction(function, false));
        }
    }

    private void addFunction(int oid, boolean hasOnlyConstants) {
        var builtIn = BuiltInProcedures.of(oid);
        if (builtIn != null) {
            found.addAll(BuiltInEffects.reads(builtIn));
            BuiltInEffects.actions(builtIn).forEach(this::add);
            addIf(builtIn.volatility() == Volatility.VOLATILE && !hasOnlyConstants, Effect.LEAK);
        } else if (oid != 0) {
            var routine = catalog.routine(oid);
            found.addAll(Set.of(Effect.HIDDEN_READ, Effect.ORDERED, Effect.LEAK));
            addIf(routine == null || routine.volatility() == Volatility.VOLATILE, Effect.VOLATILE);
        }
    }

    private void add(Effect effect) {
        found.add(effect);
        addIf(effect == Effect.DRAW && !feedsInsert, Effect.ORDERED);
    }

    private void addIf(boolean holds, Effect effect) {
        if (holds) {
            found.add(effect);
        }
    }
}
