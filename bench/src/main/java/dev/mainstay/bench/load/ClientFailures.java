package dev.mainstay.bench.load;

import java.util.concurrent.atomic.AtomicLong;

/// Counts the threads that an exception has ended. Such a client checks nothing any more, so its
/// run must fail. Thread-safe.
final class ClientFailures implements Thread.UncaughtExceptionHandler {

    private final AtomicLong count = new AtomicLong();

    static ClientFailures ofAllThreads() {
        var failures = new ClientFailures();
        Thread.setDefaultUncaughtExceptionHandler(failures);
        return failures;
    }

    @Override
    public void uncaughtException(Thread thread, Throwable failure) {
        count.incrementAndGet();
        System.err.printf("the thread %s has failed: ", thread.getName());
        failure.printStackTrace(System.err);
    }

    boolean isEmpty() {
        return count.get() == 0;
    }
}
