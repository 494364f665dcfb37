package dev.mainstay.consensus;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The entries that will probably be applied next, for a state machine that prefetches their rows.
/// Apply thread only.
public interface WaitingEntries {

    /// Returns the bytes of an entry as in [CommittedEntry], or null if they are not at hand.
    @Nullable ByteBuffer bytesAt(long index);

    /// Returns the commands of an entry, or null if they are not at hand.
    default @Nullable List<ByteBuffer> commandsAt(long index) {
        var bytes = bytesAt(index);
        return bytes == null ? null : commandsOf(bytes);
    }

    /// Returns the commands in the bytes of an entry, or null if it is damaged.
    static @Nullable List<ByteBuffer> commandsOf(ByteBuffer bytes) {
        try {
            return bytes.hasRemaining()
                    ? EntryCodec.decode(LogPosition.NONE, bytes).commands()
                    : List.of();
        } catch (IllegalArgumentException _) {
            // A damaged entry fails in its turn.
            return null;
        }
    }

    /// @param entries entries with consecutive indexes
    static WaitingEntries of(List<CommittedEntry> entries) {
        long first = entries.isEmpty() ? 0 : entries.getFirst().at().index().value();
        return index ->
                index >= first && index - first < entries.size()
                        ? entries.get((int) (index - first)).bytes()
                        : null;
    }
}
