package dev.mainstay.server.movein;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.support.Deadline;
import dev.mainstay.support.MessageDigests;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// Reads the source's schema with the installed pg_dump, and cuts the script into its objects.
final class SchemaDump {
    /// The comment that begins an object; a psql command; or the start of a comment or of quoted
    /// text, in which neither of the first two counts.
    private static final Pattern MARK =
            Pattern.compile(
                    "(?md)^-- Name: (?<name>.*); Type: (?<kind>[A-Z ]+); Schema: (?<schema>.*);"
                            + " Owner: .*|^\\\\.*|--.*|(?<quote>['\"]|(?<![\\w$])\\$\\w*\\$)");

    /// While pg_dump waits for a table, it holds its locks on the others. These would stall the
    /// application's TRUNCATE or DDL, and everybody who queues behind it. So pg_dump soon gives up,
    /// and begins again after a pause.
    private static final Duration LOCK_WAIT = Duration.ofMillis(500);

    private static final Duration LOCK_PAUSE = Duration.ofSeconds(2);
    private static final Duration LOCKED_MAX = Duration.ofMinutes(1);

    private SchemaDump() {}

    /// Returns the objects in an order in which they can be created, without those of the move.
    static List<SchemaStep> read(SqlConnection source) {
        var options =
                List.of(
                        "--schema-only",
                        "--encoding=UTF8",
                        "--no-tablespaces",
                        "--no-subscriptions",
                        "--lock-wait-timeout=" + LOCK_WAIT.toMillis());
        var command =
                ClientProgram.command("pg_dump", source.majorVersion(), source.address(), options);
        command.environment().put("PGOPTIONS", "-c standard_conforming_strings=on");
        var steps = split(dump(command)).stream().filter(step -> !Publications.owns(step)).toList();
        return ExtensionSteps.complete(source, steps);
    }

    private static String dump(ProcessBuilder command) {
        var deadline = Deadline.in(LOCKED_MAX);
        while (true) {
            try {
                return ClientProgram.run(command);
            } catch (IOException e) {
                var message = String.valueOf(e.getMessage());
                // The server may translate its reason, so only a failed statement can be told.
                if (!message.contains("LOCK TABLE") || message.contains("permission denied")) {
                    throw new MoveInFailure("pg_dump failed: " + message);
                }
                if (!deadline.park(LOCK_PAUSE)) {
                    throw new MoveInFailure(
                            "a table of the source stays locked exclusively: run the command again"
                                    + " later");
                }
            }
        }
    }

    /// Cuts a script at the comments that name its objects. The settings before the first object,
    /// comments and psql's commands are dropped.
    static List<SchemaStep> split(String script) {
        var steps = new ArrayList<SchemaStep>();
        var mark = MARK.matcher(script);
        var sql = new StringBuilder();
        MatchResult header = null;
        int at = 0;
        while (mark.find(at)) {
            var quote = mark.group("quote");
            int end = quote == null ? mark.end() : endOfQuote(script, mark.end(), quote);
            sql.append(script, at, quote == null ? mark.start() : end);
            at = end;
            if (mark.group("name") != null) {
                if (header != null) {
                    steps.add(step(header, sql.toString()));
                }
                header = mark.toMatchResult();
                sql.setLength(0);
            }
        }
        if (header != null) {
            steps.add(step(header, sql + script.substring(at)));
        }
        return steps;
    }

    private static int endOfQuote(String script, int from, String quote) {
        int end = script.indexOf(quote, from);
        return end < 0 ? script.length() : end + quote.length();
    }

    private static SchemaStep step(MatchResult header, String sql) {
        var schema = header.group("schema");
        var name = (schema.equals("-") ? "" : schema + ".") + header.group("name");
        // pg_dump writes this default once, ahead of the first table's comment.
        var own = sql.replaceFirst("\\sSET default_table_access_method = heap;\\s*$", "").strip();
        var kind = header.group("kind");
        if (kind.equals("INDEX") || kind.equals("CONSTRAINT")) {
            // The target refuses the mark that CLUSTER leaves, and would refuse the index with it.
            own = own.replaceFirst("\\n+ALTER TABLE .* CLUSTER ON .*;", "");
        }
        return new SchemaStep(kind, name, own);
    }

    /// Returns a digest that changes with any change of the schema.
    static String digest(List<SchemaStep> steps) {
        var digest = MessageDigests.sha256();
        steps.forEach(step -> digest.update(step.sql().getBytes(UTF_8)));
        return HexFormat.of().formatHex(digest.digest(), 0, 12);
    }
}
