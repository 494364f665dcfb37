package dev.mainstay.server.pgwire;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.log.LogEntry;
import dev.mainstay.sql.log.LogPrefix;
import dev.mainstay.sql.log.LogRecord;
import dev.mainstay.sql.log.Secrets;
import dev.mainstay.sql.session.Sessions;
import dev.mainstay.sql.setting.LogLevel;
import dev.mainstay.sql.setting.LogSettings;
import java.net.InetSocketAddress;

/// Logs the error of a connection that ends before it has a session.
final class RefusedLoginLog {

    private RefusedLoginLog() {}

    /// @param user empty if the client's first packet was not understood
    static void write(
            Sessions sessions,
            InetSocketAddress client,
            String user,
            String database,
            SqlException error) {
        var settings = LogSettings.ofSystem(sessions.systemValues());
        var host = client.getAddress().getHostAddress();
        var prefix =
                LogPrefix.withoutSession("client backend", user, database, host, client.getPort());
        // Anybody can be refused at any rate, so these lines yield to those of sessions.
        var kind = LogRecord.Kind.FREQUENT_MESSAGE;
        if (settings.logsConnections) {
            var received = "connection received: host=" + host + " port=" + client.getPort();
            sessions.log.write(settings, prefix, kind, LogEntry.of(received));
        }
        sessions.log.write(settings, prefix, kind, Secrets.entry(LogLevel.FATAL, error, null));
    }
}
