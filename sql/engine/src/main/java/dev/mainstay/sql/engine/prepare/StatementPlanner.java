package dev.mainstay.sql.engine.prepare;

import dev.mainstay.sql.access.AccessControl;
import dev.mainstay.sql.access.BuiltInFunctionGrants;
import dev.mainstay.sql.access.RestrictedOperators;
import dev.mainstay.sql.analyze.Analyzer;
import dev.mainstay.sql.analyze.AnalyzerContext;
import dev.mainstay.sql.analyze.VariableResolver;
import dev.mainstay.sql.ast.PreparableStmt;
import dev.mainstay.sql.catalog.CatalogReads;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.StatementMemory;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.plan.ParameterSensitivity;
import dev.mainstay.sql.plan.Planner;
import dev.mainstay.sql.plan.effect.PlanEffects;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.policy.PolicyRewrite;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.routine.SqlFunctionInliner;
import dev.mainstay.sql.session.Engine.StatementContext;
import dev.mainstay.sql.session.statement.ResultColumn;
import dev.mainstay.sql.session.statement.StatementSource;
import dev.mainstay.sql.setting.AsOfSetting;
import dev.mainstay.sql.table.StoredTables;
import dev.mainstay.sql.txn.ReadProof;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Analyzes and plans statements, and chooses between the generic plan and a custom plan for each
/// run, like PostgreSQL's `GetCachedPlan`. Thread-safe.
public final class StatementPlanner {
    private final StoredTables tables;

    public StatementPlanner(StoredTables tables) {
        this.tables = tables;
    }

    /// Makes the generic plan, which suits all parameter values, and all roles to which the same
    /// policies apply.
    public PlannedStatement plan(
            StatementSource source,
            List<Integer> types,
            @Nullable VariableResolver variables,
            StatementContext work) {
        return plan(source, types, variables, work, new PastTableLookup(work, tables, null));
    }

    private PlannedStatement plan(
            StatementSource source,
            List<Integer> types,
            @Nullable VariableResolver variables,
            StatementContext work,
            PastTableLookup past) {
        var dependencies = new PlanValidity(work.env().catalog());
        return dependencies
                .reads()
                .record(() -> analyzeAndPlan(source, types, variables, work, past, dependencies));
    }

    private PlannedStatement analyzeAndPlan(
            StatementSource source,
            List<Integer> types,
            @Nullable VariableResolver variables,
            StatementContext work,
            PastTableLookup past,
            PlanValidity dependencies) {
        if (!(source.statement() instanceof PreparableStmt statement)) {
            throw new IllegalArgumentException("not to be planned");
        }
        var catalog = work.env().catalog();
        var schemas = new LinkedHashSet<Integer>();
        var named = new LinkedHashSet<Integer>();
        var context =
                new AnalyzerContext(catalog, work.env().formats(), types, variables)
                        .withRelations(named::add)
                        .withPast(past);
        var analyzer =
                new Analyzer(
                        context.withSchemas(schema -> {
                            // Each run checks again, so the plan does not depend on roles and
                            // grants.
                            CatalogReads.unrecorded(
                                    () -> AccessControl.checkSchema(work.env(), catalog, schema));
                            schemas.add(schema);
                        }));
        Query query;
        try {
            query = analyzer.analyze(statement);
        } catch (SqlException e) {
            // Waits for running DDL, which may be about to add the missing object.
            if (work.transaction().tables().locksReads()) {
                var _ =
                        StatementLocks.ofNamed(statement, named, catalog)
                                .take(work.transaction(), true);
            }
            throw e;
        }
        if (source.use() == StatementSource.Use.CURSOR) {
            query.isCursor = true;
            query.fractionWanted = Double.parseDouble(work.env().setting("cursor_tuple_fraction"));
        }
        var again = new PlannedStatement.Analysis(source, variables);
        return plan(
                again,
                query,
                analyzer.parameterTypes(),
                schemas,
                work.env(),
                past.isUsed(),
                dependencies);
    }

    private PlannedStatement plan(
            PlannedStatement.Analysis analysis,
            Query query,
            List<Integer> parameterTypes,
            Set<Integer> schemas,
            Env env,
            boolean readsPast,
            PlanValidity dependencies) {
        var catalog = env.catalog();
        var columns = columns(query, catalog);
        var accesses = new ArrayList<>(AccessControl.accesses(query, catalog));
        var inliner = new SqlFunctionInliner(catalog, env.formats());
        var context = new SessionPlanContext(env, tables, inliner, new Object[0]);
        var policies = new PolicyRewrite(env);
        long start = System.nanoTime();
        var effects = effectsOfSelect(query, parameterTypes, catalog);
        inliner.expandFrom(query);
        policies.apply(query);
        try {
            if (query.isCursor) {
                CursorKeys.addTo(query, columns.size());
            }
            var plan = Planner.plan(query, context);
            accesses.addAll(inliner.accesses());
            accesses.addAll(policies.accesses());
            schemas.addAll(inliner.schemas());
            var proof = proof(analysis.statement(), query, plan, effects);
            return new PlannedStatement(
                    plan,
                    null,
                    parameterTypes.isEmpty() ? null : query,
                    !parameterTypes.isEmpty() && isSensitive(analysis.source(), plan, context),
                    parameterTypes,
                    null,
                    columns,
                    List.copyOf(accesses),
                    StatementLocks.of(accesses, catalog)
                            .and(StatementLocks.of(context.children, catalog)),
                    PartitionLocks.of(context.prunable, analysis),
                    List.copyOf(schemas),
                    functionsToCheck(query, inliner, catalog),
                    dependencies,
                    proof,
                    effects.isDiagnostic(),
                    SpeculativeStatements.includes(plan, effects, proof),
                    policies.choices(),
                    System.nanoTime(),
                    System.nanoTime() - start,
                    readsPast ? analysis : null);
        } catch (SqlException e) {
            // An error such as 1/0, which PostgreSQL reports only at Bind.
            return PlannedStatement.failed(
                    query.command,
                    e,
                    parameterTypes,
                    columns,
                    StatementLocks.of(accesses, catalog),
                    policies.choices(),
                    dependencies);
        }
    }

    private static List<Integer> functionsToCheck(
            Query query, SqlFunctionInliner inliner, CatalogView catalog) {
        var functions = new ArrayList<>(inliner.routines());
        functions.addAll(RestrictedOperators.of(query, catalog));
        return List.copyOf(functions);
    }

    /// Judges a SELECT before its functions are inlined. Other statements are judged with their
    /// plans.
    private static PlanEffects effectsOfSelect(
            Query query, List<Integer> types, CatalogView catalog) {
        var effects = new PlanEffects(catalog);
        if (query.command == Query.Command.SELECT) {
            effects.addQuery(query);
            types.forEach(effects::addType);
        }
        return effects;
    }

    /// Completes the effects of a write, and returns the proof that the statement needs.
    private static ReadProof proof(
            PreparableStmt statement, Query query, Plan.Statement plan, PlanEffects effects) {
        if (query.command != Query.Command.SELECT) {
            effects.addPlan(plan.root()).addQuery(query);
        }
        return StrictReadExemptions.needed(statement, query, plan, effects);
    }

    private static boolean isSensitive(
            StatementSource source, Plan.Statement plan, SessionPlanContext context) {
        return source.use() == StatementSource.Use.TEMPLATE
                ? !ParameterSensitivity.suitsAllValues(plan, context.hasSkewedColumn())
                : ParameterSensitivity.isSensitive(plan, context.hasSkewedColumn());
    }

    private static List<ResultColumn> columns(Query query, CatalogView catalog) {
        var columns = Planner.columns(query);
        var described = new ArrayList<ResultColumn>(columns.size());
        for (var column : columns) {
            var type = catalog.requireBaseType(column.type());
            int typmod =
                    catalog.requireType(column.type())
                            .baseTypmod(column.typmod(), catalog::requireType);
            described.add(
                    new ResultColumn(
                            column.name(),
                            type,
                            typmod,
                            column.table(),
                            column.attribute(),
                            query.collations.isEmpty()
                                    ? 0
                                    : query.collations.get(described.size())));
        }
        return List.copyOf(described);
    }

    /// Returns the plan for a run with these arguments, whose partitions are locked.
    public Plan.Statement planToRun(
            PlannedStatement described, @Nullable Object[] arguments, StatementContext work) {
        var planned = described;
        while (true) {
            var plan = checkedPlan(planned, arguments, work);
            var locks = planned.partitionLocks();
            if (locks == null) {
                return plan;
            }
            var memory = StatementMemory.of(String.valueOf(work.env().setting("work_mem")));
            try (var run =
                    new Execution(work.env(), work.transaction(), tables, arguments, memory)) {
                if (locks.take(plan, run) || planned.isValidIn(work.env().catalog())) {
                    return plan;
                }
            }
            planned = planAgain(described, locks.statement(), work);
        }
    }

    /// Plans and locks a statement anew, because DDL has changed the catalog since its Bind.
    private PlannedStatement planAgain(
            PlannedStatement described, PlannedStatement.Analysis again, StatementContext work) {
        while (true) {
            var planned = plan(again.source(), described.parameterTypes(), again.variables(), work);
            if (!ResultColumn.haveSameShape(described.columns(), planned.columns())) {
                throw SqlErrors.notSupported("cached plan must not change result type");
            }
            if (planned.locks().take(work.transaction(), true)) {
                return planned;
            }
            work.transaction().tables().replaceView();
            work.env().overrideCatalog(work.env().newestCatalog());
        }
    }

    /// Chooses between the generic and a custom plan.
    private Plan.Statement checkedPlan(
            PlannedStatement described, @Nullable Object[] arguments, StatementContext work) {
        var planned = atItsPoints(described, arguments, work);
        var generic = genericPlan(planned, work);
        var query = planned.query();
        var custom =
                query != null && planned.usesCustomPlans(work.settings())
                        ? customPlan(query, arguments, work.env())
                        : null;
        return custom == null ? generic : custom;
    }

    /// Checks the current user's privileges, and returns the plan that suits all arguments.
    public Plan.Statement genericPlan(PlannedStatement planned, StatementContext work) {
        var env = work.env();
        if (!planned.suitsRole(env)) {
            throw SqlErrors.wrongState(
                            "row-level security policies changed after the statement was bound")
                    .withHint("Set the role and row_security before Bind.");
        }
        check(planned.schemas(), planned.routines(), env);
        RestrictedViews.check(planned.accesses(), work);
        AccessControl.check(
                env.catalog(), env.session().identity().currentRole(), planned.accesses());
        for (var lock : planned.locks().locks()) {
            work.catalog().repeatedReads(work.transaction()).check(lock.relation(), env.catalog());
        }
        var generic = planned.usablePlan();
        if (!generic.isReadOnly() && env.catalog().pastRevision() != 0) {
            throw AsOfSetting.readOnly(
                    generic.command() == Query.Command.SELECT
                            ? "a SELECT that locks or writes"
                            : generic.command().name());
        }
        return generic;
    }

    /// Returns null if the generic plan must run.
    private Plan.@Nullable Statement customPlan(
            Query query, @Nullable Object[] arguments, Env env) {
        // With constants for arguments, further functions may be inlined.
        var inliner = new SqlFunctionInliner(env.catalog(), env.formats());
        Plan.Statement custom;
        try {
            custom = Planner.plan(query, new SessionPlanContext(env, tables, inliner, arguments));
        } catch (SqlException e) {
            if (e.isInterrupt()) {
                throw e;
            }
            // An error such as 1/$1 may stand in a branch that the statement never reaches.
            return null;
        }
        check(inliner.schemas(), inliner.routines(), env);
        return custom;
    }

    /// Plans a statement with FOR SYSTEM_TIME for the points of this run. Returns any other as it
    /// is.
    private PlannedStatement atItsPoints(
            PlannedStatement described, @Nullable Object[] arguments, StatementContext work) {
        var past = described.past();
        if (past == null) {
            return described;
        }
        var planned =
                plan(
                        past.source(),
                        described.parameterTypes(),
                        past.variables(),
                        work,
                        new PastTableLookup(work, tables, arguments));
        if (!ResultColumn.haveSameShape(described.columns(), planned.columns())) {
            throw SqlErrors.notSupported("cached plan must not change result type")
                    .withDetail("A table of FOR SYSTEM_TIME had other columns at that time.")
                    .withHint("Name and cast the columns, or write the time as a constant.");
        }
        return planned;
    }

    private static void check(Collection<Integer> schemas, Collection<Integer> routines, Env env) {
        for (int oid : routines) {
            BuiltInFunctionGrants.check(oid, env);
            var routine = env.catalog().routine(oid);
            if (routine != null) {
                AccessControl.checkExecute(
                        env.catalog(), env.session().identity().currentRole(), routine);
            }
        }
        for (int schema : schemas) {
            AccessControl.checkSchema(env, env.catalog(), schema);
        }
    }
}
