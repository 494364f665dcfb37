package dev.mainstay.sql.session;

import dev.mainstay.sql.analyze.CatalogUpdates;
import dev.mainstay.sql.analyze.VariableResolver;
import dev.mainstay.sql.ast.PreparableStmt;
import dev.mainstay.sql.ast.PreparableStmt.CallStmt;
import dev.mainstay.sql.ast.PreparableStmt.InsertStmt;
import dev.mainstay.sql.ast.PreparableStmt.SelectStmt;
import dev.mainstay.sql.ast.RawStmt;
import dev.mainstay.sql.ast.SessionStmt.DeclareCursorStmt;
import dev.mainstay.sql.ast.SessionStmt.ExecuteStmt;
import dev.mainstay.sql.ast.SessionStmt.ExplainStmt;
import dev.mainstay.sql.ast.SessionStmt.FetchStmt;
import dev.mainstay.sql.ast.SessionStmt.VariableShowStmt;
import dev.mainstay.sql.ast.SessionStmt.WaitStmt;
import dev.mainstay.sql.ast.Statement;
import dev.mainstay.sql.catalog.NewestCatalog;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.session.statement.CompiledStatement;
import dev.mainstay.sql.session.statement.Prepared;
import dev.mainstay.sql.session.statement.ResultColumn;
import dev.mainstay.sql.session.statement.StatementSource;
import dev.mainstay.sql.session.statement.StatementSource.Use;
import dev.mainstay.sql.session.statement.TableFromQuery;
import dev.mainstay.sql.session.statement.UtilityColumns;
import dev.mainstay.sql.txn.ReadProof;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Turns parsed statements into [CompiledStatement]s: plans them through the [Engine], locks their
/// tables, and plans them again when the catalog has changed.
public final class StatementCompiler {

    private static final Pattern PARAMETER = Pattern.compile("\\$\\d");

    /// The classes of errors that an outdated catalog can cause in the analysis.
    private static final Set<String> CATALOG_ERRORS = Set.of("0A", "22", "42");

    private final SessionContext context;
    private final DiagnosticReads diagnostics;

    StatementCompiler(SessionContext context) {
        this.context = context;
        this.diagnostics = new DiagnosticReads(context);
    }

    /// Compiles a statement. Begins a statement in the transaction if it needs the catalog.
    public CompiledStatement compile(StatementSource source, List<Integer> types) {
        return compile(source, types, null);
    }

    /// @param variables the variables of the enclosing function, or null
    public CompiledStatement compile(
            StatementSource source, List<Integer> types, @Nullable VariableResolver variables) {
        var planned = planned(source.statement());
        if (planned != null) {
            CompiledStatement compiled;
            do {
                compiled = tryToPlan(source, planned, types, variables);
            } while (compiled == null || !lockTables(Objects.requireNonNull(compiled.prepared())));
            return compiled;
        }
        var filling = TableFromQuery.query(source.statement());
        filling = filling == null ? CatalogUpdates.query(source.statement()) : filling;
        if (filling != null) {
            // The query is planned here only to infer the types of its parameters.
            boolean infers =
                    variables == null
                            && (types.contains(0)
                                    || PARAMETER
                                            .matcher(source.text())
                                            .region(source.raw().from(), source.raw().to())
                                            .find());
            var inferred = infers ? plan(source, filling, types, null).parameterTypes() : types;
            return new CompiledStatement(source, types, null, inferred, null, List.of(), variables);
        }
        var columns =
                switch (source.statement()) {
                    case ExplainStmt explain -> UtilityColumns.of(explain);
                    case WaitStmt _ -> UtilityColumns.WAIT;
                    case VariableShowStmt show -> UtilityColumns.of(show);
                    // A missing statement or cursor is an error only at execution.
                    case ExecuteStmt execute when context.statements.find(execute.name()) != null ->
                            context.statements.get(execute.name()).compiled.columns();
                    case FetchStmt fetch
                            when !fetch.ismove()
                                    && context.portals.find(fetch.portalname()) != null ->
                            context.portals.get(fetch.portalname(), "cursor").columns();
                    default -> null;
                };
        return new CompiledStatement(source, types, null, List.of(), columns, List.of(), null);
    }

    /// Returns the part that needs a plan: the statement itself, the query inside it, or null.
    private static @Nullable Statement planned(Statement statement) {
        return switch (statement) {
            case SelectStmt select when select.into() != null -> null;
            case PreparableStmt preparable ->
                    CatalogUpdates.query(preparable) == null ? preparable : null;
            case ExplainStmt explain when TableFromQuery.query(explain.query()) != null ->
                    isRun(explain) ? null : TableFromQuery.query(explain.query());
            case ExplainStmt explain -> planned(explain.query());
            case DeclareCursorStmt declare -> declare.query();
            default -> null;
        };
    }

    private static boolean isCursor(Statement statement) {
        return statement instanceof DeclareCursorStmt
                || (statement instanceof ExplainStmt explain && isCursor(explain.query()));
    }

    /// Plans a statement. Returns null to ask for a retry if planning failed against a catalog that
    /// became outdated while it waited for locks.
    private @Nullable CompiledStatement tryToPlan(
            StatementSource source,
            Statement planned,
            List<Integer> types,
            @Nullable VariableResolver variables) {
        long before = context.statement();
        try {
            return plan(source, planned, types, variables);
        } catch (SqlException e) {
            if (context.statement() == before
                    || !CATALOG_ERRORS.contains(e.code().substring(0, 2))) {
                throw e;
            }
            long epoch = context.view().epoch();
            if (context.modes.isSnapshotFixed()) {
                // This node may not have applied the commit that has created the missing object.
                var transaction = context.transaction();
                transaction.store().open(transaction.recency()).close();
            }
            keepSnapshotAfterWait();
            if (context.renewView() && epoch != context.view().epoch()) {
                return null;
            }
            throw e;
        }
    }

    private CompiledStatement plan(
            StatementSource source,
            Statement planned,
            List<Integer> types,
            @Nullable VariableResolver variables) {
        var prepared = diagnostics.isLeaderMissing() ? diagnostics.tryToPlan(source, types) : null;
        try {
            prepared = prepared == null ? prepare(source, planned, types, variables) : prepared;
        } catch (SqlException e) {
            prepared =
                    DiagnosticReads.isFailedProof(e) ? diagnostics.tryToPlan(source, types) : null;
            if (prepared == null) {
                throw e;
            }
        }
        return new CompiledStatement(
                source,
                types,
                prepared,
                prepared.parameterTypes(),
                columns(source.statement(), prepared),
                context.view().searchPath(),
                variables);
    }

    /// Begins a statement with the proof that it needs, and returns its plan.
    private Prepared prepare(
            StatementSource source,
            Statement planned,
            List<Integer> types,
            @Nullable VariableResolver variables) {
        var guess = guess(source.statement());
        boolean isPostponed = context.postponed.begin(source.statement(), null);
        if (!isPostponed) {
            context.beginStatement(guess);
        }
        var inner =
                planned.equals(source.statement())
                        ? source
                        : new StatementSource(
                                source.text(),
                                new RawStmt(planned, source.raw().from(), source.raw().to()),
                                isCursor(source.statement()) ? Use.CURSOR : Use.OTHER);
        Prepared prepared = null;
        try {
            prepared = context.engine().prepare(inner, types, variables, context.work());
        } catch (SqlException e) {
            // An unproven snapshot may lack an object that another node has just created, so the
            // statement is then planned again below, with a proven snapshot.
            if (guess == ReadProof.FIRST && !isPostponed) {
                throw e;
            }
        }
        if (isPostponed && (prepared == null || !prepared.mayLockRows(context::view))) {
            context.postponed.refuse();
            return prepare(source, planned, types, variables);
        }
        if (prepared == null || (!isPostponed && prepared.proof().compareTo(guess) > 0)) {
            context.beginStatement(true);
            if (prepared == null || !prepared.isValidIn(context.view())) {
                prepared = context.engine().prepare(inner, types, variables, context.work());
            }
        }
        return prepared;
    }

    /// Returns the cheapest proof that the statement's text allows. Its plan may need a stronger
    /// one.
    private static ReadProof guess(Statement statement) {
        return switch (statement) {
            case SelectStmt select when select.fromClause().isEmpty() && select.larg() == null ->
                    ReadProof.NONE;
            case InsertStmt insert
                    when insert.selectStmt() == null
                            || !insert.selectStmt().valuesLists().isEmpty() ->
                    ReadProof.AT_COMMIT;
            case PreparableStmt.UpdateStmt _, PreparableStmt.DeleteStmt _ ->
                    ReadProof.AT_COMMIT_IF_FOUND;
            default -> ReadProof.FIRST;
        };
    }

    private static @Nullable List<ResultColumn> columns(Statement statement, Prepared prepared) {
        return switch (statement) {
            case ExplainStmt explain -> UtilityColumns.of(explain);
            case DeclareCursorStmt _ -> null;
            case CallStmt _ when prepared.columns().isEmpty() -> null;
            default -> prepared.returnsRows() ? prepared.columns() : null;
        };
    }

    /// Returns the statement compiled for the current catalog. Its result columns must not change,
    /// because the client already knows them.
    public CompiledStatement refresh(CompiledStatement known) {
        // A statement that has come from another node has columns, but no plan yet.
        if (!known.isPlanned() && planned(known.source().statement()) == null) {
            return compile(known.source(), known.types(), known.variables());
        }
        var current = current(known);
        if (current != null) {
            return current;
        }
        var fresh = compile(known.source(), known.parameterTypes(), known.variables());
        if (!isSameShape(known.columns(), fresh.columns())) {
            throw SqlErrors.notSupported("cached plan must not change result type");
        }
        return fresh;
    }

    /// Begins a statement in the transaction. Returns `known` if its plan is still valid, else
    /// null.
    public @Nullable CompiledStatement current(CompiledStatement known) {
        var prepared = known.prepared();
        if (prepared == null) {
            return null;
        }
        if (prepared.isDiagnostic()) {
            beginDiagnostic(known);
        } else if (!context.postponed.begin(known.source().statement(), prepared)) {
            context.beginStatement(known.proof());
        }
        boolean isCurrent =
                prepared.isValidIn(context.view())
                        && !prepared.isOutdated(context.engineServices.activity())
                        && known.path().equals(context.view().searchPath())
                        && prepared.suitsRole(context.env);
        return isCurrent && lockTables(prepared) ? known : null;
    }

    private void beginDiagnostic(CompiledStatement known) {
        if (diagnostics.isLeaderMissing() && diagnostics.tryToBegin(known.source())) {
            return;
        }
        try {
            context.beginStatement(known.proof());
        } catch (SqlException e) {
            if (!DiagnosticReads.isFailedProof(e) || !diagnostics.tryToBegin(known.source())) {
                throw e;
            }
        }
    }

    /// Locks a statement's tables, as PostgreSQL does at Parse or Bind. Afterwards the statement
    /// sees what earlier holders of those locks have committed, if its isolation level allows that.
    /// Returns false if the statement must be planned again.
    private boolean lockTables(Prepared prepared) {
        var modes = context.modes;
        if (modes.isLocal() || context.role.isStandby() || context.asOf.isPast()) {
            modes.keepSnapshot();
            return true;
        }
        if (context.postponed.willFixSnapshot()
                && !context.engine().tryLockTables(prepared, context.work())) {
            context.postponed.refuse();
            return false;
        }
        boolean isFixed = modes.isSnapshotFixed() || context.isViewFixed();
        if (!context.engine().lockTables(prepared, isFixed, context.work())) {
            keepSnapshotAfterWait();
            return false;
        }
        modes.keepSnapshot();
        var keys = context.commits.keys();
        if (keys != null) {
            keys.beginStatement(context.transaction());
        }
        return !context.renewView() || prepared.isValidIn(context.view());
    }

    /// As in PostgreSQL, a fixed snapshot is older than the locks of its first statement. But if
    /// that statement has waited for a rewrite, it takes another snapshot, which has the rows.
    private void keepSnapshotAfterWait() {
        var modes = context.modes;
        if (modes.isSnapshotKept()
                && !modes.isSnapshotFixed()
                && !NewestCatalog.hasRewrittenTable(context.env.newestCatalog())) {
            modes.keepSnapshot();
        }
    }

    private static boolean isSameShape(
            @Nullable List<ResultColumn> old, @Nullable List<ResultColumn> now) {
        if (old == null || now == null) {
            return old == null && now == null;
        }
        return ResultColumn.haveSameShape(old, now);
    }

    public static boolean isRun(ExplainStmt statement) {
        return statement.options().stream()
                .anyMatch(option ->
                        option.defname().equals("analyze")
                                && !Set.of("off", "false", "0")
                                        .contains(String.valueOf(option.text())));
    }
}
