package dev.mainstay.sql.engine.prepare;

import dev.mainstay.sql.analyze.VariableResolver;
import dev.mainstay.sql.ast.PreparableStmt;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.kind.Volatility;
import dev.mainstay.sql.plan.tree.OpenRelations;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.policy.PolicyChoices;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.TableUse;
import dev.mainstay.sql.service.TableActivity;
import dev.mainstay.sql.session.statement.Prepared;
import dev.mainstay.sql.session.statement.ResultColumn;
import dev.mainstay.sql.session.statement.StatementSource;
import dev.mainstay.sql.setting.SessionSettings;
import dev.mainstay.sql.txn.ReadProof;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// An analyzed and planned statement, like PostgreSQL's `PlannedStmt`.
///
/// @param failure the error that planning raised, to be thrown at Bind or execution; there is no
///   real plan then
/// @param query the analyzed statement, kept for custom plans if it has parameters
/// @param isSensitive whether the parameters' values may lead to a much better plan
/// @param constants the values of the parameters of a `SharedPlan`, which are literals to the
///   client; else null
/// @param accesses the table accesses whose privileges are checked at each execution
/// @param partitionLocks further locks that depend on the arguments, or null
/// @param schemas the schemas that it names, on which the user needs USAGE
/// @param routines the inlined functions and those of restricted operators, on which the user needs
///   EXECUTE
/// @param dependencies says in which catalogs the plan is right
/// @param policies decides for which roles the plan is right
/// @param made when it was planned, by `System.nanoTime`
/// @param past not null if the statement has FOR SYSTEM_TIME, so that this plan only describes it
public record PlannedStatement(
        Plan.Statement plan,
        @Nullable SqlException failure,
        @Nullable Query query,
        boolean isSensitive,
        List<Integer> parameterTypes,
        @Nullable Object @Nullable [] constants,
        List<ResultColumn> columns,
        List<TableUse> accesses,
        StatementLocks locks,
        @Nullable PartitionLocks partitionLocks,
        List<Integer> schemas,
        List<Integer> routines,
        PlanValidity dependencies,
        ReadProof proof,
        boolean isDiagnostic,
        boolean isSpeculative,
        PolicyChoices policies,
        long made,
        long planningNanos,
        @Nullable Analysis past)
        implements Prepared {

    /// What is needed to analyze a statement again.
    record Analysis(StatementSource source, @Nullable VariableResolver variables) {
        PreparableStmt statement() {
            return (PreparableStmt) source.statement();
        }
    }

    private static final long LIFETIME = TimeUnit.MINUTES.toNanos(1);
    private static final Plan NOTHING = new Plan.Result(List.of(), null, new Plan.Cost(0, 0, 0, 0));

    static PlannedStatement failed(
            Query.Command command,
            SqlException failure,
            List<Integer> parameterTypes,
            List<ResultColumn> columns,
            StatementLocks locks,
            PolicyChoices policies,
            PlanValidity dependencies) {
        // An interrupt must not be cached as the statement's plan.
        if (failure.isInterrupt()) {
            throw failure;
        }
        var plan = new Plan.Statement(command, NOTHING, List.of(), 0, List.of(), true, List.of());
        return new PlannedStatement(
                plan,
                failure,
                null,
                false,
                parameterTypes,
                null,
                columns,
                List.of(),
                locks,
                null,
                List.of(),
                List.of(),
                dependencies,
                ReadProof.FIRST,
                false,
                false,
                policies,
                0,
                0,
                null);
    }

    /// Whether a cache may still hand out the plan.
    public boolean isCurrent(Env env) {
        return isValidIn(env.catalog()) && !isOutdated(env.engine().activity());
    }

    /// A plan expires when one of its tables has tripled, and else after a minute, since other
    /// nodes insert too. A plan that reads one row by key suits a table of any size.
    @Override
    public boolean isOutdated(TableActivity tables) {
        if (failure != null || (plan.subPlans().isEmpty() && isPoint(plan.root()))) {
            return false;
        }
        for (var access : accesses) {
            if (tables.hasGrownSince(access.relation(), made)) {
                return true;
            }
        }
        return System.nanoTime() - made > LIFETIME;
    }

    private static boolean isPoint(Plan plan) {
        return switch (plan) {
            case Plan.IndexScan scan -> scan.isUniqueMatch();
            case Plan.Result _, Plan.ValuesScan _ -> true;
            case Plan.Project project -> isPoint(project.input());
            case Plan.Modify modify -> isPoint(modify.input());
            default -> false;
        };
    }

    @Override
    public boolean mayLockRows(Supplier<CatalogView> catalog) {
        return past == null && (!isReadOnly() || callsVolatileRoutine(plan.root(), catalog.get()));
    }

    /// Looks only at a query that reads no table itself.
    private static boolean callsVolatileRoutine(Plan step, CatalogView catalog) {
        List<Expr> calls =
                switch (step) {
                    case Plan.Result result -> result.expressions();
                    case Plan.FunctionScan scan -> scan.calls();
                    case Plan.Project project when project.input() instanceof Plan.Result ->
                            project.expressions();
                    default -> List.of();
                };
        Predicate<Expr> isVolatile =
                part -> {
                    var routine = catalog.routine(ExprTree.function(part));
                    return routine != null && routine.volatility() == Volatility.VOLATILE;
                };
        return calls.stream().anyMatch(call -> ExprTree.contains(call, isVolatile))
                || (step instanceof Plan.Project project
                        && callsVolatileRoutine(project.input(), catalog));
    }

    /// Returns the values of the plan's parameters.
    public @Nullable Object[] arguments(@Nullable Object[] ofClient) {
        return constants == null ? ofClient : constants;
    }

    /// Returns the plan of a template as that of a statement without parameters.
    public PlannedStatement withConstants(@Nullable Object[] values) {
        return new PlannedStatement(
                plan,
                failure,
                null,
                false,
                List.of(),
                values,
                columns,
                accesses,
                locks,
                partitionLocks,
                schemas,
                routines,
                dependencies,
                proof,
                isDiagnostic,
                isSpeculative,
                policies,
                made,
                planningNanos,
                past);
    }

    @Override
    public boolean usesCustomPlans(SessionSettings settings) {
        return query != null
                && switch (settings.limits().planCacheMode()) {
                    case "force_custom_plan" -> true;
                    case "force_generic_plan" -> false;
                    default -> isSensitive;
                };
    }

    @Override
    public boolean suitsRole(Env env) {
        return policies.holdFor(env);
    }

    @Override
    public void check() {
        if (failure != null) {
            throw failure;
        }
    }

    Plan.Statement usablePlan() {
        check();
        return plan;
    }

    @Override
    public List<Integer> keyedTables() {
        return CursorKeys.tables(plan, columns.size());
    }

    @Override
    public boolean returnsRows() {
        return plan.command() == Query.Command.SELECT || !columns.isEmpty();
    }

    @Override
    public boolean isReadOnly() {
        return plan.isReadOnly()
                || (plan.root() instanceof Plan.Modify modify
                        && modify.table().session() != 0
                        && plan.subPlans().stream().noneMatch(Plan.Modify.class::isInstance));
    }

    @Override
    public long catalogEpoch() {
        return dependencies.reads().epoch();
    }

    @Override
    public boolean isValidIn(CatalogView catalog) {
        return dependencies.holdIn(catalog);
    }

    @Override
    public boolean isReusable() {
        return failure == null && dependencies.reads().isRepeatable();
    }

    @Override
    public boolean isQueryOf(int relation) {
        return OpenRelations.contains(plan, relation)
                && accesses.stream()
                        .noneMatch(access -> access.purpose() == TableUse.Purpose.WRITE);
    }
}
