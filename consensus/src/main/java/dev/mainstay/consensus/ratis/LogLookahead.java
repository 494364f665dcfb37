package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.WaitingEntries;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Reads the entries of Ratis' log ahead of apply, committed or not. Apply thread only.
///
/// Ratis loads a whole segment for an entry that it has not cached, and may evict that segment at
/// once unless apply has reached it. So after a slow read nothing more is read until then.
final class LogLookahead implements WaitingEntries {

    private static final Duration SLOW_READ = Duration.ofMillis(10);

    private final Appender.Source log;
    private final LongSupplier applied;
    private long slowIndex = Long.MIN_VALUE;

    LogLookahead(Appender.Source log, LongSupplier applied) {
        this.log = log;
        this.applied = applied;
    }

    @Override
    public @Nullable ByteBuffer bytesAt(long index) {
        if (applied.getAsLong() < slowIndex) {
            return null;
        }
        var slow = Deadline.in(SLOW_READ);
        try {
            var entry = log.get(index);
            if (slow.hasPassed()) {
                slowIndex = index;
            }
            return entry == null
                    ? null
                    : ByteBuffer.wrap(entry.getStateMachineLogEntry().getLogData().toByteArray());
        } catch (IOException | RuntimeException _) {
            // The log was truncated or closed. If it is damaged, the entry fails in its turn.
            slowIndex = index;
            return null;
        }
    }
}
