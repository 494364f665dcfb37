package dev.mainstay.sql.session;

import dev.mainstay.sql.ast.PreparableStmt;
import dev.mainstay.sql.ast.Statement;
import dev.mainstay.sql.txn.ReadProof;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Lets a client's statement on one row be compiled under an unproven snapshot if another node
/// leads. The proof follows just before the statement runs, in one message with its row locks.
/// Belongs to the session's thread.
///
/// Until then the statement reads only the catalog. It is compiled again if the proven snapshot has
/// another catalog.
public final class PostponedProof {
    private final SessionContext context;
    private boolean isAllowed;

    /// Whether the client's current statement has yet to prove its snapshot.
    private boolean isPending;

    /// Whether the statement is part of a simple Query, whose columns the client does not know yet.
    private boolean isSimple;

    PostponedProof(SessionContext context) {
        this.context = context;
    }

    /// Compiles a statement that does nothing with its snapshot before it passes [#finish].
    CompiledStatement allow(Supplier<CompiledStatement> compiling) {
        isAllowed = true;
        isSimple = false;
        try {
            return compiling.get();
        } finally {
            isAllowed = false;
        }
    }

    /// Like [#allow], for a statement of a simple Query.
    CompiledStatement compileSimple(StatementSource source) {
        var compiled = allow(() -> context.compiler.compile(source, List.of()));
        isSimple = true;
        return compiled;
    }

    /// Begins a statement with an unproven snapshot. Returns false if the caller must begin it.
    ///
    /// @param prepared the statement's plan; null if it has none yet
    boolean begin(Statement statement, Engine.@Nullable Prepared prepared) {
        if (!isAllowed
                || !locksRows(statement)
                || !isRouted()
                || (prepared != null && !prepared.isPredictable())) {
            return false;
        }
        context.beginStatement(ReadProof.NONE);
        var recency = context.transaction().recency();
        isPending = recency.isLinearizable() && recency.lsn() == 0;
        return isPending;
    }

    private static boolean locksRows(Statement statement) {
        return switch (statement) {
            case PreparableStmt.SelectStmt select -> !select.lockingClause().isEmpty();
            case PreparableStmt.InsertStmt _,
                    PreparableStmt.UpdateStmt _,
                    PreparableStmt.DeleteStmt _ ->
                    true;
            default -> false;
        };
    }

    /// A snapshot that the isolation level keeps is proven first, since later statements read it.
    private boolean isRouted() {
        return context.transaction().prefetch.isUseful()
                && !context.isInside()
                && !context.modes.isSnapshotKept()
                && !context.modes.isLocal()
                && !context.role.isStandby()
                && !context.asOf.isPast()
                && !context.commits.async.isInFlight();
    }

    /// Notes that another statement begins.
    void forget() {
        isPending &= context.isInside();
    }

    /// Proves the snapshot of a statement that is about to run, unless it is proven. Returns the
    /// statement to run.
    public CompiledStatement finish(CompiledStatement compiled, @Nullable Object[] arguments) {
        var prepared = compiled.prepared();
        if (!isPending || context.isInside() || prepared == null) {
            return compiled;
        }
        isPending = false;
        var proven = context.engine().prove(prepared, arguments, context.work());
        context.noteProvenSnapshot();
        if (prepared.catalogEpoch() == context.view().epoch()) {
            return compiled.withPlan(proven);
        }
        return isSimple
                ? context.compiler.compile(compiled.source(), List.of())
                : context.compiler.refresh(compiled);
    }
}
