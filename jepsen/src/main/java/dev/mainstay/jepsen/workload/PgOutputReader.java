package dev.mainstay.jepsen.workload;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Assembles transactions on [GroupTables] from the `pgoutput` messages of one stream. Throws
/// `IllegalStateException` for a message that the protocol does not allow. Used by one thread.
final class PgOutputReader {

    private static final int KEY_COLUMNS = 2;

    private final Set<Integer> relations = new HashSet<>();
    private final List<Object> changes = new ArrayList<>();

    /// The commit LSN that the open transaction's BEGIN has announced; 0 between transactions.
    private long lsn;

    /// @param end the LSN that confirms the transaction
    /// @param changes each `[old key, new row]`
    record Transaction(long lsn, long end, List<Object> changes) {}

    boolean isInTransaction() {
        return lsn != 0;
    }

    /// Returns the transaction that this message completes.
    Optional<Transaction> read(ByteBuffer message) {
        var type = (char) message.get();
        require(isInTransaction() == (type != 'B'), "the message " + type + " is out of place");
        switch (type) {
            case 'B' -> lsn = message.getLong();
            case 'R' -> relations.add(message.getInt());
            case 'I', 'U', 'D' -> changes.add(change(type, message));
            case 'C' -> {
                return Optional.of(commit(message));
            }
            default -> throw new IllegalStateException("pgoutput: unexpected message " + type);
        }
        return Optional.empty();
    }

    private Transaction commit(ByteBuffer message) {
        var _ = message.get();
        var done = new Transaction(message.getLong(), message.getLong(), List.copyOf(changes));
        require(done.lsn == lsn && done.end > lsn, "BEGIN at %d ends with %s".formatted(lsn, done));
        changes.clear();
        lsn = 0;
        return done;
    }

    private Object change(char type, ByteBuffer message) {
        require(relations.contains(message.getInt()), "a change comes before its relation");
        var hasOldKey = message.get() == 'K';
        var first = tuple(message);
        var key = type == 'I' ? null : first.subList(0, KEY_COLUMNS);
        if (type == 'D') {
            return ReplyEvents.tree(key, null);
        }
        if (!hasOldKey) {
            return ReplyEvents.tree(key, first);
        }
        require(message.get() == 'N', "an update has no new row");
        return ReplyEvents.tree(key, tuple(message));
    }

    private static List<@Nullable Long> tuple(ByteBuffer message) {
        var values = new ArrayList<@Nullable Long>();
        for (int left = message.getShort(); left > 0; left--) {
            if (message.get() == 't') {
                var text = new byte[message.getInt()];
                message.get(text);
                values.add(Long.valueOf(new String(text, StandardCharsets.UTF_8)));
            } else {
                values.add(null);
            }
        }
        return values;
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalStateException("pgoutput: " + otherwise);
        }
    }
}
