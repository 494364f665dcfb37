package dev.mainstay.sql.session;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.PreparableStmt;
import dev.mainstay.sql.ast.Statement;
import dev.mainstay.sql.ast.TableRef;
import dev.mainstay.sql.session.statement.CompiledStatement;
import dev.mainstay.sql.session.statement.Prepared;
import dev.mainstay.sql.session.statement.StatementSource;
import dev.mainstay.sql.txn.ReadProof;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Lets a client's statement that may lock rows be compiled under an unproven snapshot if another
/// node leads. A `DryRun` then predicts its locks, and one message carries them and the proof.
/// Belongs to the session's thread.
///
/// The statement is compiled again if the proven snapshot has another catalog. Nothing else of the
/// unproven snapshot reaches the client.
public final class PostponedProof {
    /// No client can write this name.
    private static final String SAVEPOINT = "\0dry run";

    private final SessionContext context;
    private boolean isAllowed;

    /// Whether [#begin] is taking the unproven snapshot.
    private boolean isBeginning;

    /// Whether the client's current statement has yet to pass [#finish].
    private boolean isPending;

    /// False if that statement keeps the fixed snapshot of an earlier one.
    private boolean isSnapshotNew;

    /// Returns the arguments of a statement. It may be called several times.
    public interface Arguments extends Function<CompiledStatement, @Nullable Object[]> {}

    PostponedProof(SessionContext context) {
        this.context = context;
    }

    /// Compiles a statement of a simple Query, which runs next.
    CompiledStatement compile(StatementSource source) {
        var compiled = allow(() -> context.compiler.compile(source, List.of()));
        return finish(compiled, true, _ -> Session.NO_ARGUMENTS);
    }

    /// Like [StatementCompiler#refresh], for a statement that runs next.
    public CompiledStatement refresh(CompiledStatement known, Arguments arguments) {
        return finish(allow(() -> context.compiler.refresh(known)), false, arguments);
    }

    /// Compiles a statement that must pass [#finish] before anything else happens.
    CompiledStatement allow(Supplier<CompiledStatement> compiling) {
        if (context.isInside()) {
            return compiling.get();
        }
        isAllowed = true;
        try {
            return compiling.get();
        } finally {
            isAllowed = false;
        }
    }

    /// Makes the statement that is being compiled prove its snapshot first when it begins again.
    void refuse() {
        isAllowed = false;
    }

    /// Whether [#refresh] would postpone the proof of a statement.
    public boolean appliesTo(CompiledStatement compiled) {
        return compiled.isPlanned() && applies(compiled.source().statement(), compiled.prepared());
    }

    private boolean applies(Statement statement, @Nullable Prepared prepared) {
        return context.transaction().prefetch.isUseful()
                && mayLockRows(statement)
                && isRouted()
                && (prepared == null || prepared.mayLockRows(context::view));
    }

    /// Begins a statement with an unproven snapshot. Returns false if the caller must begin it.
    ///
    /// @param prepared the statement's plan; null if it has none yet
    boolean begin(Statement statement, @Nullable Prepared prepared) {
        if (!isAllowed || !applies(statement, prepared)) {
            return false;
        }
        forget();
        isSnapshotNew = !context.modes.isSnapshotFixed();
        isBeginning = true;
        try {
            context.beginStatement(ReadProof.NONE);
        } finally {
            isBeginning = false;
        }

        isPending = true;
        return true;
    }

    boolean isBeginning() {
        return isBeginning;
    }

    private static boolean mayLockRows(Statement statement) {
        if (!(statement instanceof PreparableStmt.SelectStmt select)) {
            return statement instanceof PreparableStmt;
        }
        return !select.lockingClause().isEmpty()
                || select.withClause() != null
                || (select.fromClause().isEmpty()
                        ? select.targetList().stream()
                                .anyMatch(target -> target.val() instanceof Expression.FuncCall)
                        : select.fromClause().getFirst() instanceof TableRef.RangeFunction);
    }

    private boolean isRouted() {
        if (context.isInside()
                || context.modes.isLocal()
                || context.role.isStandby()
                || context.asOf.isPast()
                || context.commits.async.isInFlight()) {
            return false;
        }
        var recency = context.block.recency();
        return recency.isLinearizable() && recency.lsn() == 0;
    }

    /// Whether [#finish] will take the snapshot that the transaction keeps. That snapshot must be
    /// older than any wait for a table lock, as in PostgreSQL.
    boolean willFixSnapshot() {
        return isPending && isSnapshotNew && !context.isInside() && context.modes.isSnapshotKept();
    }

    /// Notes that a statement begins, or begins again.
    void forget() {
        if (!context.isInside()) {
            abandon();
        }
    }

    /// Gives up the pending statement, so that no later one keeps its snapshot.
    void abandon() {
        if (isPending && isSnapshotNew) {
            context.modes.forgetSnapshot();
        }
        isPending = false;
    }

    /// Proves the snapshot of a compiled statement, unless it is proven. Returns the statement to
    /// run.
    ///
    /// @param isNew whether the client knows nothing of its columns and parameters yet
    /// @param arguments null if the statement does not run next, and so prefetches nothing
    CompiledStatement finish(
            CompiledStatement compiled, boolean isNew, @Nullable Arguments arguments) {
        var prepared = compiled.prepared();
        if (!isPending || context.isInside() || prepared == null) {
            return compiled;
        }
        if (!prepared.isSpeculative()) {
            var _ = context.block.awaitPredecessors();
        }
        long epoch = context.view().epoch();
        context.transaction()
                .prefetch
                .prove(isSnapshotNew, arguments == null ? null : () -> runDry(compiled, arguments));
        isPending = false;
        context.noteProvenSnapshot();
        context.cancellation.check();
        if (epoch == context.view().epoch() && prepared.isValidIn(context.view())) {
            return compiled;
        }
        return isNew
                ? context.compiler.compile(compiled.source(), compiled.types())
                : context.compiler.refresh(compiled);
    }

    private void runDry(CompiledStatement compiled, Arguments arguments) {
        context.noteProvenSnapshot();
        context.block.savepoint(SAVEPOINT);
        try (var rows = context.dispatcher.start(compiled, arguments.apply(compiled)).rows()) {
            while (rows.next() != null) {
                context.env.checkCancelled();
            }
        } catch (RuntimeException | AssertionError _) {
            // Without its row locks, the run may meet states that no statement can. The real run
            // meets every true error again.
        } finally {
            context.block.rollbackTo(SAVEPOINT);
            context.block.release(SAVEPOINT);
            context.expireProof();
        }
    }
}
