package dev.mainstay.consensus;

import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/// The clock with which a leader stamps its entries, in microseconds since 1970.
@FunctionalInterface
public interface EntryClock {

    /// The wall clock of this machine.
    EntryClock SYSTEM = _ -> systemMicros();

    /// Returns the timestamp of the next entry. Runs on the proposer's thread, which it may block.
    ///
    /// @param emptyEntry first appends an entry that has only a timestamp, to record a jump
    long stamp(LongConsumer emptyEntry);

    static long systemMicros() {
        var now = Instant.now();
        return TimeUnit.SECONDS.toMicros(now.getEpochSecond()) + now.getNano() / 1_000;
    }
}
