package dev.mainstay.jepsen.checker;

import static dev.mainstay.jepsen.checker.Script.tree;

import dev.mainstay.jepsen.checker.Simulation.Answer;
import dev.mainstay.jepsen.checker.Simulation.Call;
import dev.mainstay.jepsen.history.CallMetadata;
import dev.mainstay.jepsen.history.RunHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// Locks that are taken, given back and lost, and clients who write under old tokens too: makes
/// valid histories for [LockChecker].
final class LockSimulation {

    private static final int STEPS = 1_000;
    private static final int LOCKS = 2;
    private static final long NOBODY = 0;

    private final Simulation simulation;
    private final List<Lock> locks = new ArrayList<>();
    private long writes;

    private LockSimulation(long seed) {
        simulation = new Simulation(seed);
        for (var id = 0L; id < LOCKS; id++) {
            locks.add(new Lock(id));
        }
    }

    static RunHistory valid(long seed) {
        var world = new LockSimulation(seed);
        return world.simulation.run(STEPS, world::next);
    }

    private static final class Lock {

        private final long id;
        private long holder = NOBODY;
        private long lastHolder = NOBODY;
        private long holderBefore = NOBODY;

        Lock(long id) {
            this.id = id;
        }

        void give(long token) {
            holderBefore = lastHolder;
            lastHolder = token;
            holder = token;
        }
    }

    private int random(int bound) {
        return simulation.random.nextInt(bound);
    }

    private Call next() {
        simulation.finishSome();
        var lock = locks.get(random(LOCKS));
        if (random(20) == 0) {
            lock.holder = NOBODY; // Its lease ran out.
        }
        var token = random(3) == 0 ? lock.holderBefore : lock.lastHolder;
        return switch (token == NOBODY ? 0 : random(6)) {
            case 0, 1 -> acquire(lock);
            case 2 -> release(lock, token);
            default -> write(lock, token);
        };
    }

    private static Call call(String function, Object asked, Supplier<Answer> effect) {
        return new Call(function, asked, CallMetadata.NOTHING, effect);
    }

    private Call acquire(Lock lock) {
        return call(
                "acquire",
                tree(lock.id, null),
                () -> {
                    if (lock.holder != NOBODY) {
                        return Simulation.DECLINED;
                    }
                    lock.give(++simulation.revision);
                    return new Answer(tree(lock.id, lock.holder), 0);
                });
    }

    /// Goes well also if the lock was lost before.
    private Call release(Lock lock, long token) {
        var asked = tree(lock.id, token);
        return call(
                "release",
                asked,
                () -> {
                    if (lock.holder == token) {
                        lock.holder = NOBODY;
                        simulation.revision++;
                    }
                    return new Answer(asked, simulation.revision);
                });
    }

    private Call write(Lock lock, long token) {
        var asked = tree(lock.id, token, ++writes);
        return call(
                "fenced",
                asked,
                () ->
                        lock.holder == token
                                ? new Answer(asked, ++simulation.revision)
                                : Simulation.DECLINED);
    }
}
