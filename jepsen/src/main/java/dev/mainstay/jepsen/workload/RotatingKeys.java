package dev.mainstay.jepsen.workload;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.random.RandomGenerator;

/// A few live keys, each replaced by a fresh one after a number of calls, so that no key collects
/// many calls with unknown outcomes. Keys are numbers from 0. Thread-safe.
final class RotatingKeys {

    private final AtomicLongArray calls;
    private final int callsPerKey;

    RotatingKeys(int live, int callsPerKey) {
        this.calls = new AtomicLongArray(live);
        this.callsPerKey = callsPerKey;
    }

    /// Picks a live key for one call.
    long next(RandomGenerator random) {
        var slot = random.nextInt(calls.length());
        return key(slot, calls.getAndIncrement(slot));
    }

    /// Notes a call with an unknown outcome, so that the key is retired sooner.
    void unknown(long key) {
        var slot = (int) (key % calls.length());
        calls.addAndGet(slot, callsPerKey / 8);
    }

    /// Returns the newest `perSlot` keys of each slot, including the live keys.
    List<Long> newest(int perSlot) {
        List<Long> keys = new ArrayList<>();
        for (var slot = 0; slot < calls.length(); slot++) {
            var live = key(slot, Math.max(0, calls.get(slot) - 1));
            var oldest = Math.max(slot, live - (perSlot - 1L) * calls.length());
            for (var key = oldest; key <= live; key += calls.length()) {
                keys.add(key);
            }
        }
        return keys;
    }

    /// Returns every key used so far.
    List<Long> all() {
        return newest(Integer.MAX_VALUE);
    }

    private long key(int slot, long nth) {
        return slot + nth / callsPerKey * calls.length();
    }
}
