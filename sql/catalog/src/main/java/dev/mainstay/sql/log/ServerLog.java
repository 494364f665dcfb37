package dev.mainstay.sql.log;

import dev.mainstay.sql.setting.LogSettings;
import java.time.Instant;
import java.util.ArrayList;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Formats the entries of one node as PostgreSQL's `send_message_to_server_log` does, and passes
/// them to the journal. Every text goes through [#oneLine], so that no client can begin a line.
/// Thread-safe.
public final class ServerLog {

    private static final int CHARS_MAX = 16_000;
    private static final int CONTINUATION_MAX = 1_000;

    /// Control characters, line separators, and the marks that reverse the direction of text.
    private static final Pattern CONTROLS =
            Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}\\u202A-\\u202E\\u2066-\\u2069]");

    /// Null if nothing is logged. Volatile: set by the thread that opens the SQL port.
    private volatile @Nullable Consumer<LogRecord> journal;

    /// @param lines must not block
    public void sendTo(Consumer<LogRecord> lines) {
        journal = lines;
    }

    /// Writes an entry, unless its level is below `log_min_messages`.
    public void write(LogSettings settings, LogPrefix prefix, LogRecord.Kind kind, LogEntry entry) {
        var target = journal;
        if (target == null || !entry.level().reaches(settings.minMessages)) {
            return;
        }
        var now = Instant.now();
        var body = entry.body();
        var lines = new ArrayList<String>();
        BiConsumer<String, @Nullable String> add =
                (label, text) -> {
                    if (text != null) {
                        var start =
                                prefix.expand(
                                        settings.linePrefix, now, settings.timeZone, body.code());
                        lines.add(oneLine(start) + label + ":  " + oneLine(text));
                    }
                };
        var fields = body.fields();
        add.accept(
                entry.level().name(),
                (settings.verbosity.equals("verbose") ? body.code() + ": " : "")
                        + body.getMessage()
                        + (fields.position() > 0 ? " at character " + fields.position() : ""));
        entry.continuation().stream()
                .limit(CONTINUATION_MAX)
                .forEach(line -> lines.add("\t" + oneLine(line)));
        if (entry.continuation().size() > CONTINUATION_MAX) {
            lines.add("\t...");
        }
        if (!settings.verbosity.equals("terse")) {
            add.accept("DETAIL", fields.detail());
            add.accept("HINT", fields.hint());
            add.accept("QUERY", fields.query());
            add.accept("CONTEXT", fields.where());
        }
        if (entry.level().reaches(settings.minErrorStatement)) {
            add.accept("STATEMENT", entry.statement());
        }
        target.accept(new LogRecord(kind, prefix.user(), prefix.database(), lines));
    }

    private static String oneLine(String text) {
        var shown = text.length() > CHARS_MAX ? text.substring(0, CHARS_MAX) + " ..." : text;
        // A line break must stay visible, because it ends a comment.
        return CONTROLS.matcher(shown.replace("\n", "\\n")).replaceAll(" ");
    }
}
