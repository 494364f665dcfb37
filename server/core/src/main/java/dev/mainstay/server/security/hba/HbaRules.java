package dev.mainstay.server.security.hba;

import dev.mainstay.server.config.TextFile;
import dev.mainstay.sql.error.SqlException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The rules of a `pg_hba.conf`, and of the files that it includes. The first one that matches a
/// connection applies.
public record HbaRules(List<HbaRule> rows) {

    private static final Logger LOG = LoggerFactory.getLogger(HbaRules.class);

    /// The rules without a file: this machine is trusted, and others need a password.
    public static final HbaRules STANDARD =
            parse(
                    """
                    host all all 127.0.0.0/8 trust
                    host all all ::1/128 trust
                    host all all all scram-sha-256
                    """);

    public static final HbaRule TRUST = STANDARD.rows.getFirst();
    public static final HbaRule PASSWORD = STANDARD.rows.getLast();

    public HbaRules {
        rows = List.copyOf(rows);
    }

    /// Reads a file, including its invalid rules; see [#firstError].
    public static HbaRules read(Path file) throws IOException {
        try {
            return parse(TextFile.read(file), file);
        } catch (IOException e) {
            throw new IOException("cannot read " + file + ": " + TextFile.reason(e), e);
        }
    }

    public static HbaRules parse(String text) {
        return parse(text, Path.of("pg_hba.conf"));
    }

    private static HbaRules parse(String text, Path file) {
        return new HbaRules(
                HbaTokenizer.split(text, file).stream().map(HbaRuleParser::parse).toList());
    }

    /// Returns the first error with its file and line; null if all rules are valid.
    public @Nullable String firstError() {
        for (var row : rows) {
            if (row.error() != null) {
                return row.location() + ": " + row.error();
            }
        }
        return null;
    }

    /// Returns the first matching rule. Returns null if there is none, or if a rule cannot be
    /// decided: that rule may be the one that rejects the client.
    public @Nullable HbaRule find(HbaRule.Client client) {
        for (var row : rows) {
            try {
                if (row.matches(client)) {
                    return row;
                }
            } catch (SocketException | SqlException e) {
                LOG.warn("refuses a client, since {} failed: {}", row.location(), e.getMessage());
                return null;
            }
        }
        return null;
    }
}
