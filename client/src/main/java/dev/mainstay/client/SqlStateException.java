package dev.mainstay.client;

import dev.mainstay.client.proto.SqlReport;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Thrown if a call of [Sql] fails. [#sqlState] is PostgreSQL's error code, or 08006 if no node
/// could be reached. The call has committed nothing, unless [#isMaybeCommitted] returns true.
public final class SqlStateException extends MainstayException {

    private static final long serialVersionUID = 1;

    private static final Set<String> CONFLICTS = Set.of("40001", "40P01");

    /// The node is unreachable, full, stopping, starting or without a leader.
    private static final Set<String> OF_NODE =
            Set.of("08006", "08007", "53300", "57P01", "57P02", "57P03");

    private final SqlReport report;

    /// Null unless the outcome is unknown; empty if the commit had no key.
    private final @Nullable String commitKey;

    SqlStateException(SqlReport report) {
        this(report, null, null);
    }

    SqlStateException(String state, String message, @Nullable Throwable cause) {
        this(report(state, message), null, cause);
    }

    private SqlStateException(
            SqlReport report, @Nullable String commitKey, @Nullable Throwable cause) {
        super(describe(report), cause);
        this.report = report;
        this.commitKey = commitKey;
    }

    static SqlStateException unknownOutcome(String commitKey, @Nullable Throwable cause) {
        var report = report("08007", "it is not known whether the transaction was committed");
        return new SqlStateException(report, commitKey, cause);
    }

    /// Returns this error as that of a statement that has committed a part of its work.
    SqlStateException afterCommit() {
        return new SqlStateException(report, "", this);
    }

    private static SqlReport report(String state, String message) {
        return SqlReport.newBuilder().setSqlstate(state).setMessage(message).build();
    }

    private static String describe(SqlReport report) {
        return report.getSqlstate()
                + ": "
                + report.getMessage()
                + (report.getDetail().isEmpty() ? "" : "\n  Detail: " + report.getDetail())
                + (report.getHint().isEmpty() ? "" : "\n  Hint: " + report.getHint());
    }

    public String sqlState() {
        return report.getSqlstate();
    }

    /// Returns the name of the violated constraint. Like the other fields, it is empty if the error
    /// has none.
    public String constraint() {
        return report.getConstraint();
    }

    public String table() {
        return report.getTable();
    }

    public String column() {
        return report.getColumn();
    }

    public String detail() {
        return report.getDetail();
    }

    /// Returns the place of the error in the statement's text, from 1, or 0.
    public int position() {
        return report.getPosition();
    }

    /// Returns the key by which [Sql#isCommitted] settles an unknown outcome.
    public Optional<String> commitKey() {
        return Optional.ofNullable(commitKey).filter(key -> !key.isEmpty());
    }

    @Override
    public boolean isRetryable() {
        return !isMaybeCommitted() && (isConflict() || OF_NODE.contains(sqlState()));
    }

    @Override
    public boolean isMaybeCommitted() {
        return commitKey != null || sqlState().equals("40003");
    }

    boolean isConflict() {
        return CONFLICTS.contains(sqlState());
    }

    /// Returns whether a commit that has failed with this error may still take effect.
    boolean leavesCommitInDoubt() {
        return !report.getSeverity().equals("ERROR") || isDoubtful(sqlState());
    }

    static boolean isDoubtful(String state) {
        return state.matches("(08|57|58|XX)...|53200");
    }
}
