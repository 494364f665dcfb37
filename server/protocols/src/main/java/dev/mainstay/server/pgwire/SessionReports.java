package dev.mainstay.server.pgwire;

import dev.mainstay.server.security.Audit;
import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.session.client.AuditedChange;
import dev.mainstay.sql.session.client.Login;
import dev.mainstay.sql.setting.SessionSettings;
import java.util.List;

/// What a client and the audit log are told about a session, whichever protocol the client speaks.
public final class SessionReports {

    /// The values of `client_min_messages`, in ascending order.
    private static final List<String> SEVERITIES =
            List.of("debug5", "debug4", "debug3", "debug2", "debug1", "log", "notice", "warning");

    private SessionReports() {}

    public static boolean isWanted(Notice notice, SessionSettings settings) {
        int least = SEVERITIES.indexOf(settings.get("client_min_messages"));
        return switch (notice.severity()) {
            case INFO -> true;
            case DEBUG -> least >= 0 && least <= SEVERITIES.indexOf("debug1");
            case LOG -> least >= 0 && least <= SEVERITIES.indexOf("log");
            case NOTICE -> least >= 0 && least <= SEVERITIES.indexOf("notice");
            case WARNING -> least >= 0;
        };
    }

    public static void audit(Login login, AuditedChange change) {
        Audit.change(
                login.user(),
                String.valueOf(login.address()),
                change.tag() + " " + Audit.quoted(change.detail()));
    }

    /// Returns whether a terminated session reports this error, which gives the reason or names a
    /// commit in doubt. Any other error is only how the statement was stopped.
    public static boolean explainsTermination(SqlException error) {
        return error.state() == SqlState.ADMIN_SHUTDOWN
                || error.state() == SqlState.TRANSACTION_RESOLUTION_UNKNOWN;
    }

    public static SqlException idleTimeout(Session session) {
        return session.state() == 'I'
                ? new SqlException(
                        SqlState.IDLE_SESSION_TIMEOUT,
                        "terminating connection due to idle-session timeout")
                : new SqlException(
                        SqlState.IDLE_IN_TRANSACTION_SESSION_TIMEOUT,
                        "terminating connection due to idle-in-transaction timeout");
    }
}
