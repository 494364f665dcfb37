package dev.mainstay.statemachine;

import dev.mainstay.statemachine.mvcc.MalformedBytesException;
import dev.mainstay.statemachine.mvcc.StateMetadata;
import dev.mainstay.statemachine.storage.Prefetcher;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// Starts the reads of the entries that wait behind the next one, as PostgreSQL's
/// `recovery_prefetch` does. The window is short, so that its blocks are still cached when their
/// entry is applied. Apply thread only.
final class PrefetchWindow {

    private static final int ROWS_MAX = 256;

    /// So many bytes of commands count as one row, since the log may keep the window in memory.
    private static final int BYTES_PER_ROW = 16 << 10;

    private record Started(long index, int rows) {}

    private final Prefetcher prefetcher;
    private final ArrayDeque<Started> started = new ArrayDeque<>();
    private int rows;

    PrefetchWindow(Prefetcher prefetcher) {
        this.prefetcher = prefetcher;
    }

    /// See [Store#prefetch].
    void advance(StateMetadata state, LongFunction<@Nullable List<ByteBuffer>> log) {
        long next = state.position().index() + 1;
        while (!started.isEmpty() && started.getFirst().index <= next) {
            rows -= started.removeFirst().rows;
        }
        while (rows < ROWS_MAX && prefetcher.isWaitingForDisk()) {
            long index = (started.isEmpty() ? next : started.getLast().index) + 1;
            var commands = log.apply(index);
            if (commands == null) {
                return;
            }
            int bytes = commands.stream().mapToInt(ByteBuffer::remaining).sum();
            int weight = Math.max(start(commands, state), 1 + bytes / BYTES_PER_ROW);
            started.add(new Started(index, weight));
            rows += weight;
        }
    }

    private int start(List<ByteBuffer> commands, StateMetadata state) {
        try {
            return prefetcher.start(EntryReads.of(commands, state));
        } catch (MalformedBytesException _) {
            // The entry fails in its turn, unless the replay stops before it.
            return 0;
        }
    }
}
