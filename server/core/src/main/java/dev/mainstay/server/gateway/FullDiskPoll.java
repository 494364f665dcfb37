package dev.mainstay.server.gateway;

import dev.mainstay.server.gateway.Members.MemberReport;
import dev.mainstay.support.Threads;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/// Finds out whether any member's disk is nearly full. A leader with such a disk hands the
/// leadership over, so the member that needs space is usually a follower.
///
/// Members are asked in the background, and only while a caller wants the answer. Thread-safe.
final class FullDiskPoll {

    private static final Duration INTERVAL = Duration.ofSeconds(2);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /// An older answer is ignored: the disk may have been enlarged since.
    private static final Duration ANSWER_AGE_MAX = Duration.ofSeconds(30);

    private record Answer(boolean isAnyFull, long nanos) {
        boolean isOlderThan(Duration age) {
            return System.nanoTime() - nanos >= age.toNanos();
        }
    }

    private final Members members;
    private final AtomicBoolean isAsking = new AtomicBoolean();
    private volatile Answer last = new Answer(false, System.nanoTime() - INTERVAL.toNanos());

    FullDiskPoll(Members members) {
        this.members = members;
    }

    /// Returns the last answer without blocking, and asks again if that is due.
    boolean isAnyFull() {
        var answer = last;
        if (answer.isOlderThan(INTERVAL) && isAsking.compareAndSet(false, true)) {
            Threads.virtual("full-disk-poll").start(this::ask);
        }
        return answer.isAnyFull && !answer.isOlderThan(ANSWER_AGE_MAX);
    }

    private void ask() throws InterruptedException {
        try {
            boolean isAnyFull =
                    members.collectReports(TIMEOUT).stream().anyMatch(MemberReport::isDiskFull);
            last = new Answer(isAnyFull, System.nanoTime());
        } finally {
            isAsking.set(false);
        }
    }
}
