package dev.mainstay.server.sql.commit;

import dev.mainstay.sql.txn.store.SessionAsyncCommits.Author;
import dev.mainstay.statemachine.command.Command.Commit;
import dev.mainstay.statemachine.command.CommandCodec;
import dev.mainstay.statemachine.command.TxnId;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/// A commit that was acknowledged before a majority had it (`synchronous_commit = off`). Stored as
/// one line of tab-separated fields; later builds may append fields.
///
/// @param micros the time of the acknowledgement, since 1970
record AsyncCommit(Author author, long micros, Commit command) {

    private static final int FIELDS = 5;
    private static final String SEPARATOR = "\t";

    TxnId id() {
        return command.id();
    }

    String line() {
        return String.join(
                SEPARATOR,
                text(author.database()),
                text(author.user()),
                Integer.toString(author.processId()),
                Long.toString(micros),
                Base64.getEncoder().encodeToString(CommandCodec.encode(command)));
    }

    private static String text(String name) {
        return URLEncoder.encode(name, StandardCharsets.UTF_8);
    }

    /// Parses a line; returns null if the line is incomplete.
    static @Nullable AsyncCommit read(String line) {
        var fields = line.split(SEPARATOR, -1);
        if (fields.length < FIELDS) {
            return null;
        }
        try {
            var author = new Author(name(fields[0]), name(fields[1]), Integer.parseInt(fields[2]));
            var command = ByteBuffer.wrap(Base64.getDecoder().decode(fields[4]));
            return CommandCodec.decode(command) instanceof Commit commit
                    ? new AsyncCommit(author, Long.parseLong(fields[3]), commit)
                    : null;
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    private static String name(String text) {
        return URLDecoder.decode(text, StandardCharsets.UTF_8);
    }
}
