package dev.mainstay.jepsen.workload;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/// Generates list-append transactions: reads and appends on a few live keys, with unique elements.
/// Thread-safe.
final class ListSteps {

    private static final int LIVE_KEYS = 8;
    private static final int CALLS_PER_KEY = 120;
    private static final int OPERATIONS_MAX = 4;

    private final RotatingKeys keys = new RotatingKeys(LIVE_KEYS, CALLS_PER_KEY);
    private final AtomicLong elements = new AtomicLong();

    /// One micro-operation; `element` 0 = a read.
    record Step(long key, long element) {

        boolean isAppend() {
            return element != 0;
        }
    }

    /// Generates the steps of one transaction.
    List<Step> next(RandomGenerator random) {
        List<Step> steps = new ArrayList<>();
        for (var i = random.nextInt(OPERATIONS_MAX); i >= 0; i--) {
            var key = keys.next(random);
            steps.add(new Step(key, random.nextBoolean() ? elements.incrementAndGet() : 0));
        }
        return steps;
    }

    /// Notes that the outcome of these steps is unknown.
    void unknown(List<Step> steps) {
        steps.forEach(step -> keys.unknown(step.key()));
    }

    /// Returns every key used so far.
    List<Long> allKeys() {
        return keys.all();
    }

    List<Long> liveKeys() {
        return keys.newest(1);
    }

    /// Returns the steps as the value of an invocation, without read results.
    static Object asked(List<Step> steps) {
        List<Object> tree = new ArrayList<>();
        for (var step : steps) {
            tree.add(
                    step.isAppend()
                            ? ReplyEvents.tree("append", step.key(), step.element())
                            : ReplyEvents.tree("r", step.key(), null));
        }
        return List.copyOf(tree);
    }
}
