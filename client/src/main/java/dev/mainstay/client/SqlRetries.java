package dev.mainstay.client;

import dev.mainstay.client.internal.NodeConnection;
import dev.mainstay.client.internal.Router;
import dev.mainstay.client.internal.RpcMethod.Route;
import dev.mainstay.client.internal.ScramLogin;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The attempts of one call of [Sql]: chooses their nodes, and decides whether another follows.
final class SqlRetries {

    /// A conflict shows that other transactions make progress, so so many are retried even after
    /// the timeout.
    private static final int CONFLICTS_MIN = 100;

    private static final int CONFLICT_DOUBLINGS_MAX = 6;
    private static final int FAILURE_DOUBLINGS_MAX = 8;

    private static final Set<String> OF_LOGIN = Set.of("28P01", "53300");

    /// The work of an attempt. If it returns, it has closed the attempt or passed it on.
    interface Work<T extends @Nullable Object, E extends Exception> {
        T run(SqlAttempt attempt) throws E, InterruptedException;
    }

    private final SqlOptions options;
    private final Router router;

    /// The nodes that have failed since all were last tried.
    private final Set<NodeConnection> avoided = new HashSet<>();

    /// Whether the application sees each attempt, and so knows that its effects may be repeated.
    private boolean isClosure;

    /// Whether an earlier attempt may have run statements.
    private boolean hasRun;

    private String password;
    private int retries;
    private int conflicts;

    /// Counts from the first failure, so that a long transaction is retried too.
    private long deadline;

    /// @param failed a node to try last, or null
    SqlRetries(SqlOptions options, @Nullable NodeConnection failed) {
        this.options = options;
        router = options.calls().cluster().router();
        password = options.password().isEmpty() ? "" : ScramLogin.normalize(options.password());
        if (failed != null) {
            avoided.add(failed);
        }
    }

    SqlRetries ofClosure() {
        isClosure = true;
        return this;
    }

    /// Notes that the call has run statements before its first attempt here.
    SqlRetries afterRun() {
        hasRun = true;
        return this;
    }

    <T extends @Nullable Object, E extends Exception> T run(Work<T, E> work)
            throws E, InterruptedException {
        while (true) {
            if (options.calls().cluster().isClosed()) {
                throw new ClosedException(false, null);
            }
            var node = choose();
            var attempt = new SqlAttempt(options, node, password, hasRun && !isClosure);
            try {
                return work.run(attempt);
            } catch (Exception | Error e) {
                attempt.close();
                var error = e instanceof InterruptedException ? null : attempt.explain(e);
                if (error == null || !mayRetry(error, node) || !backOff(error)) {
                    throw e;
                }
                hasRun |= attempt.wasSent() && !OF_LOGIN.contains(error.sqlState());
            }
        }
    }

    private NodeConnection choose() {
        var pin = options.calls().pin();
        if (pin != null) {
            return pin;
        }
        var route = options.readsAtHome() ? Route.HOME : Route.LEADER;
        var node = router.chooseExcept(route, avoided);
        if (avoided.contains(node)) {
            avoided.clear();
        }
        return node;
    }

    private boolean mayRetry(SqlStateException error, NodeConnection node) {
        if (error.sqlState().equals("28P01") && !password.equals(options.password())) {
            password = options.password();
            return true;
        }
        if (!error.isConflict()) {
            avoided.add(node);
        }
        if (error.sqlState().startsWith("57P")) {
            router.leaderless();
        }
        return error.isRetryable();
    }

    /// Sleeps before the next attempt, or returns false if there is no time for one.
    private boolean backOff(SqlStateException error) throws InterruptedException {
        boolean isEarlyConflict = error.isConflict() && ++conflicts <= CONFLICTS_MIN;
        if (retries++ == 0 || isEarlyConflict) {
            deadline = options.calls().deadline();
        }
        int doublings = error.isConflict() ? CONFLICT_DOUBLINGS_MAX : FAILURE_DOUBLINGS_MAX;
        long most = TimeUnit.MILLISECONDS.toNanos(1L << Math.min(retries, doublings));
        long pause = ThreadLocalRandom.current().nextLong(most / 4, most);
        if (deadline - System.nanoTime() < pause) {
            return false;
        }
        TimeUnit.NANOSECONDS.sleep(pause);
        return true;
    }
}
