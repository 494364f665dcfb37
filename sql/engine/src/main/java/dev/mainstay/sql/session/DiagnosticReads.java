package dev.mainstay.sql.session;

import dev.mainstay.sql.ast.PreparableStmt.SelectStmt;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.session.statement.Prepared;
import dev.mainstay.sql.session.statement.StatementSource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Lets a client's [diagnostic][Prepared#isDiagnostic] query read this node's own state when its
/// snapshot cannot be proven fresh. While there is a leader, such a query tries the proof first,
/// like any other. Belongs to the session's thread.
final class DiagnosticReads {
    private final SessionContext context;

    DiagnosticReads(SessionContext context) {
        this.context = context;
    }

    /// Returns whether a proof would only wait for a leader, or for this node to reach it.
    boolean isLeaderMissing() {
        var store = context.node.transactions().store();
        return !store.hasLeader() || store.isImpaired();
    }

    /// Returns whether an error at the beginning of a statement may be that of a failed proof: no
    /// leader has answered, or the node is too stale.
    static boolean isFailedProof(SqlException error) {
        return error.state() == SqlState.CANNOT_CONNECT_NOW
                || error.state() == SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE;
    }

    /// Begins a statement without a proof, and returns its plan. Returns null if the statement is
    /// not diagnostic; the caller must then fail, or begin the statement again.
    @Nullable Prepared tryToPlan(StatementSource source, List<Integer> types) {
        if (!tryToBegin(source)) {
            return null;
        }
        try {
            var prepared = context.engine().prepare(source, types, null, context.work());
            return prepared.isDiagnostic() ? prepared : null;
        } catch (SqlException e) {
            if (e.isInterrupt()) {
                throw e;
            }
            // The catalog may be stale, so only a proven snapshot can confirm the error.
            return null;
        }
    }

    /// Begins a statement without a proof, unless it cannot be a diagnostic one.
    boolean tryToBegin(StatementSource source) {
        if (context.isInside()
                || !(source.statement() instanceof SelectStmt select)
                || context.block.recency().isLocal()) {
            return false;
        }
        // Clients send the likes of SELECT 1 only to fix their transaction's snapshot.
        if (select.fromClause().isEmpty()
                && context.block.isOpen()
                && context.modes.isSnapshotKept()) {
            return false;
        }
        context.beginDiagnosticStatement();
        return true;
    }
}
