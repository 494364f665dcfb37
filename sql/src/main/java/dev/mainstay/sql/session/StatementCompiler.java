package dev.mainstay.sql.session;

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
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.session.Engine.Prepared;
import dev.mainstay.sql.txn.ReadProof;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Makes statements ready to run, and finds out what they take and give.
final class StatementCompiler {

    private final SessionContext context;

    StatementCompiler(SessionContext context) {
        this.context = context;
    }

    /// Begins a statement of the transaction if the catalog is needed.
    CompiledStatement compile(StatementSource source, List<Integer> types) {
        return compile(source, types, null);
    }

    /// @param variables of the function in whose code it stands, or null
    CompiledStatement compile(
            StatementSource source, List<Integer> types, @Nullable VariableResolver variables) {
        var planned = planned(source.statement());
        while (planned != null) {
            var compiled = tryToPlan(source, planned, types, variables);
            if (compiled != null && lockTables(Objects.requireNonNull(compiled.prepared()))) {
                return compiled;
            }
        }
        var columns =
                switch (source.statement()) {
                    case WaitStmt _ -> WaitCommand.COLUMNS;
                    case VariableShowStmt show -> SettingCommands.columns(show);
                    case ExecuteStmt execute ->
                            context.statements.get(execute.name()).compiled.columns();
                    case FetchStmt fetch when !fetch.ismove() ->
                            context.portals.get(fetch.portalname(), "cursor").columns();
                    default -> null;
                };
        return new CompiledStatement(source, types, null, List.of(), columns, List.of(), null);
    }

    /// What must be planned to carry a statement out: itself, or the query in it.
    private static @Nullable Statement planned(Statement statement) {
        return switch (statement) {
            case SelectStmt select when select.into() != null -> null;
            case PreparableStmt preparable -> preparable;
            case ExplainStmt explain -> planned(explain.query());
            case DeclareCursorStmt declare -> declare.query();
            default -> null;
        };
    }

    /// Null if the statement has failed in a catalog that is out of date since it has its locks.
    private @Nullable CompiledStatement tryToPlan(
            StatementSource source,
            Statement planned,
            List<Integer> types,
            @Nullable VariableResolver variables) {
        long before = context.statement();
        try {
            return plan(source, planned, types, variables);
        } catch (SqlException e) {
            if (context.statement() == before || !e.state().code().startsWith("42")) {
                throw e;
            }
            long epoch = context.view().epoch();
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
        var guess = guess(source.statement());
        context.beginStatement(guess);
        var inner =
                planned.equals(source.statement())
                        ? source
                        : new StatementSource(
                                source.text(),
                                new RawStmt(planned, source.raw().from(), source.raw().to()));
        Prepared prepared = null;
        try {
            prepared = context.engine().prepare(inner, types, variables, context.work());
        } catch (SqlException e) {
            // What is missing may have been made elsewhere a moment ago.
            if (guess == ReadProof.FIRST) {
                throw e;
            }
        }
        if (prepared == null || prepared.proof().compareTo(guess) > 0) {
            context.beginStatement(true);
            if (prepared == null || prepared.catalogEpoch() != context.view().epoch()) {
                prepared = context.engine().prepare(inner, types, variables, context.work());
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

    /// The least that the statement can need, by its text. Its plan may ask for more.
    private static ReadProof guess(Statement statement) {
        return switch (statement) {
            case SelectStmt select when select.fromClause().isEmpty() && select.larg() == null ->
                    ReadProof.NONE;
            case InsertStmt insert
                    when insert.selectStmt() == null
                            || !insert.selectStmt().valuesLists().isEmpty() ->
                    ReadProof.AT_COMMIT;
            default -> ReadProof.FIRST;
        };
    }

    private static @Nullable List<ResultColumn> columns(Statement statement, Prepared prepared) {
        return switch (statement) {
            case ExplainStmt explain -> ExplainCommand.columns(explain);
            case DeclareCursorStmt _ -> null;
            case CallStmt _ when prepared.columns().isEmpty() -> null;
            default -> prepared.givesRows() ? prepared.columns() : null;
        };
    }

    /// The same statement for the catalog as it is now. Its columns may not change, because
    /// somebody was told of them.
    CompiledStatement refresh(CompiledStatement known) {
        var prepared = known.prepared();
        if (prepared == null) {
            return compile(known.source(), known.types());
        }
        var current = current(known);
        if (current != null) {
            return current;
        }
        var fresh = compile(known.source(), known.parameterTypes(), known.variables());
        if (!isSameShape(known.columns(), fresh.columns())) {
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED, "cached plan must not change result type");
        }
        return fresh;
    }

    /// The same if the catalog is still that for which it was planned, else null. Begins a
    /// statement of the transaction.
    @Nullable CompiledStatement current(CompiledStatement known) {
        var prepared = known.prepared();
        if (prepared == null) {
            return null;
        }
        context.beginStatement(known.proof());
        boolean isCurrent =
                prepared.catalogEpoch() == context.view().epoch()
                        && !prepared.isOutdated()
                        && known.path().equals(context.view().searchPath());
        return isCurrent && lockTables(prepared) ? known : null;
    }

    /// Locks the tables of a statement, as PostgreSQL does when it parses or binds it. Afterwards
    /// the statement sees what the earlier holders of those locks have committed, if its isolation
    /// level allows. False if it must be planned again.
    private boolean lockTables(Prepared prepared) {
        var block = context.block;
        if (block.isLocal() || block.isStandby()) {
            block.keepSnapshot();
            return true;
        }
        boolean isFixed = block.isSnapshotFixed() || context.isViewFixed();
        if (!context.engine().claim(prepared, isFixed, context.work())) {
            context.checkCanReplan();
            return false;
        }
        block.keepSnapshot();
        return !context.renewView() || prepared.catalogEpoch() == context.view().epoch();
    }

    private static boolean isSameShape(
            @Nullable List<ResultColumn> old, @Nullable List<ResultColumn> now) {
        if (old == null || now == null) {
            return old == null && now == null;
        }
        if (old.size() != now.size()) {
            return false;
        }
        for (int i = 0; i < old.size(); i++) {
            var a = old.get(i);
            var b = now.get(i);
            if (a.type().oid() != b.type().oid()
                    || a.typmod() != b.typmod()
                    || !a.name().equals(b.name())) {
                return false;
            }
        }
        return true;
    }
}
