package dev.mainstay.jepsen.workload;

import dev.mainstay.client.Database;
import dev.mainstay.client.Lease;
import dev.mainstay.client.Lock;
import dev.mainstay.client.MainstayException;
import dev.mainstay.client.Operation;
import dev.mainstay.client.Transaction;
import dev.mainstay.jepsen.history.OpFailure;
import java.time.Duration;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A client that repeatedly acquires a lock, writes under its fencing token, and releases or loses
/// the lock. It then writes under the old token, which must fail once another client holds the
/// lock. Used by one thread.
final class LockHolder {

    private static final Duration TTL = Duration.ofSeconds(3);
    private static final Duration PATIENCE = Duration.ofSeconds(2);
    private static final int WRITES_MAX = 5;
    private static final int STALE_WRITES = 3;

    private final WorkloadScope scope;
    private final RecordingClient client;
    private final RandomGenerator random;
    private final long number;

    private @Nullable Held held;
    private long writes;

    /// The writes left under the lock. After the release it is negative, and counts the remaining
    /// writes with the stale token.
    private int writesLeft;

    private record Held(Lease lease, Lock lock) {}

    LockHolder(WorkloadScope scope, int who, long number) {
        this.scope = scope;
        this.client = scope.client();
        this.random = scope.random(who);
        this.number = number;
    }

    void step() throws InterruptedException {
        var current = held;
        if (current == null) {
            held = acquire().orElse(null);
            writesLeft = random.nextInt(1, WRITES_MAX + 1);
        } else if (writesLeft > 0) {
            writesLeft--;
            write(current);
        } else if (writesLeft == 0) {
            giveUp(current);
            writesLeft = -STALE_WRITES;
        } else {
            write(current);
            writesLeft++;
            held = writesLeft == 0 ? null : current;
        }
    }

    void close() {
        var current = held;
        if (current != null) {
            current.lease().stopRenewing();
        }
    }

    private Database database() {
        return scope.site().database();
    }

    private Optional<Held> acquire() throws InterruptedException {
        Lease lease;
        try {
            lease = database().leases().grant(TTL);
        } catch (MainstayException e) {
            return Optional.empty(); // No call on the lock was made.
        }
        var lock =
                client.write(
                                LeaseWorkload.question("acquire", ReplyEvents.tree(number, null)),
                                () -> database().lock(scope.key("lock/" + number), lease, PATIENCE),
                                this::reply)
                        .flatMap(taken -> taken);
        if (lock.isEmpty()) {
            lease.stopRenewing();
        }
        return lock.map(taken -> new Held(lease, taken));
    }

    private ReplyEvents reply(Optional<Lock> taken) {
        return taken.isPresent()
                ? ReplyEvents.ok(ReplyEvents.tree(number, taken.get().token()), 0)
                : ReplyEvents.declined(OpFailure.Kind.REFUSED, "not free in time");
    }

    private void write(Held by) throws InterruptedException {
        var value = ++writes;
        var tree = ReplyEvents.tree(number, by.lock().token(), value);
        var put = Operation.put(scope.key("fenced/" + number), Long.toString(value));
        var _ =
                client.write(
                        LeaseWorkload.question("fenced", tree),
                        () -> database().transaction(Transaction.when(by.lock().held()).then(put)),
                        result ->
                                result.succeeded()
                                        ? ReplyEvents.ok(tree, result.revision())
                                        : ReplyEvents.differs());
    }

    /// Gives up the lock by releasing it, revoking its lease, or letting the lease expire.
    private void giveUp(Held mine) throws InterruptedException {
        var tree = ReplyEvents.tree(number, mine.lock().token());
        switch (random.nextInt(3)) {
            case 0 -> {
                var release =
                        Transaction.when(mine.lock().held())
                                .then(Operation.delete(mine.lock().key()));
                var _ =
                        client.write(
                                LeaseWorkload.question("release", tree),
                                () -> database().transaction(release),
                                result -> ReplyEvents.ok(tree, result.revision()));
                mine.lease().stopRenewing();
            }
            case 1 -> {
                var _ =
                        client.write(
                                LeaseWorkload.question("release", tree),
                                () -> {
                                    mine.lease().revoke();
                                    return tree;
                                },
                                _ -> ReplyEvents.ok(tree, 0));
            }
            default -> mine.lease().stopRenewing();
        }
    }
}
