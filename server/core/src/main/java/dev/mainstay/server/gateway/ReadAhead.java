package dev.mainstay.server.gateway;

import dev.mainstay.statemachine.apply.NamedKeys;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.mvcc.KeyRange;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/// Prefetches the ranges that a command will scan, before it is proposed. A disk read then blocks a
/// storage thread instead of the apply thread, which all commands share.
public final class ReadAhead {

    /// A prefetch that takes longer than this has waited for the disk. The other members would wait
    /// too, so the leader has them prefetch as well.
    private static final Duration COLD = Duration.ofMillis(5);

    /// The other members get this many times as long as the local prefetch took.
    private static final int TIMEOUT_FACTOR = 4;

    private ReadAhead() {}

    /// Runs `propose` once the ranges of `command` are in memory, after reading them on a storage
    /// thread. Runs it at once for a command with only single keys, which apply prefetches itself.
    public static void thenPropose(Command command, Gateway gateway, Runnable propose) {
        var ranges = NamedKeys.of(command).ranges();
        if (ranges.isEmpty()) {
            propose.run();
            return;
        }
        read(
                ranges,
                gateway,
                taken -> {
                    if (taken.compareTo(COLD) > 0) {
                        gateway.readAheadElsewhere(
                                command, taken.multipliedBy(TIMEOUT_FACTOR), propose);
                    } else {
                        propose.run();
                    }
                });
    }

    /// Like [#thenPropose], but prefetches on this member only.
    public static void locally(Command command, Gateway gateway, Runnable done) {
        read(NamedKeys.of(command).ranges(), gateway, _ -> done.run());
    }

    /// Gives `done` the time of the reads alone. The wait for a thread says nothing about the disk,
    /// and would make an overloaded leader call all other members for each command.
    private static void read(List<KeyRange> ranges, Gateway gateway, Consumer<Duration> done) {
        try {
            gateway.storageThreads()
                    .execute(() -> {
                        long begin = System.nanoTime();
                        try {
                            gateway.store().readAhead(ranges);
                        } catch (IllegalStateException e) {
                            // A checkpoint has just replaced the store. Apply reads what is
                            // missing.
                        } finally {
                            done.accept(Duration.ofNanos(System.nanoTime() - begin));
                        }
                    });
        } catch (RejectedExecutionException e) {
            done.accept(Duration.ZERO);
        }
    }
}
