package dev.mainstay.server.pgwire;

import com.google.common.base.CharMatcher;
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

    /// A text that matches both patterns may set a password, also by way of dynamic SQL.
    private static final Pattern DDL = Pattern.compile("(?i)\\b(create|alter)\\b");

    private static final Pattern SECRET = Pattern.compile("(?i)\\b(password|connection)\\b");

    private static final CharMatcher QUOTE = CharMatcher.anyOf("'$");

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
        int quote = QUOTE.indexIn(text);
        if (quote >= 0 && quote < end && DDL.matcher(text).find() && SECRET.matcher(text).find()) {
            end = quote;
        }
        // A line break must stay visible, because it ends a comment.
        return CONTROLS.matcher(text.substring(0, end).replace("\n", "\\n")).replaceAll(" ")
                + (end < text.length() ? " ..." : "");
    }
}
