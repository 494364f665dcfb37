package dev.mainstay.server.pgwire;

import dev.mainstay.server.security.Audit;
import dev.mainstay.sql.session.Login;
import java.util.Locale;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes the lines of `log_min_duration_statement` to the journal, in PostgreSQL's words.
final class SlowStatementLog {

    private static final Logger LOG = LoggerFactory.getLogger("mainstay.slow");

    /// Bounds the memory of the lines that wait in the journal's queue.
    private static final int CHARS_MAX = 4_000;

    /// Begins a statement that may hold a password.
    private static final Pattern SECRET =
            Pattern.compile("(?i)\\b(create|alter)\\s+(role|user|group|subscription)\\b");

    private static final Pattern CONTROLS = Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}]+");

    private SlowStatementLog() {}

    static void write(Login login, long micros, String step, String text) {
        LOG.info(
                "user={} db={} duration: {} ms  {}: {}",
                Audit.quoted(login.user()),
                Audit.quoted(login.database()),
                String.format(Locale.ROOT, "%.3f", micros / 1e3),
                step,
                shown(text));
    }

    /// Returns a statement as one line, cut before any password.
    static String shown(String text) {
        int end = Math.min(text.length(), CHARS_MAX);
        var secret = SECRET.matcher(text).region(0, end);
        if (secret.find()) {
            end = secret.end();
        }
        return CONTROLS.matcher(text.substring(0, end)).replaceAll(" ")
                + (end < text.length() ? " ..." : "");
    }
}
