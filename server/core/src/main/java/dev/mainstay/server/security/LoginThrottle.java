package dev.mainstay.server.security;

import com.google.common.cache.CacheBuilder;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Slows down password guessing: each failure from an address doubles the delay of its next
/// failure, up to about three seconds, until a minute passes without one. Any thread; a failed
/// login blocks its thread.
public final class LoginThrottle {

    private static final int ADDRESSES_MAX = 10_000;
    private static final long FIRST_MILLIS = 100;
    private static final int DOUBLINGS_MAX = 5;
    private static final long FORGOTTEN_NANOS = TimeUnit.MINUTES.toNanos(1);

    private record Failed(int times, long lastNanos) {}

    /// The least recently used addresses are dropped when there are too many. Guarded by itself.
    private final Map<String, Failed> byAddress =
            CacheBuilder.newBuilder()
                    .concurrencyLevel(1)
                    .maximumSize(ADDRESSES_MAX)
                    .<String, Failed>build()
                    .asMap();

    public void succeeded(String api, String user, String from, String method) {
        Audit.loggedIn(api, user, from, method);
    }

    /// Audits a failed login, and sleeps until the client may be told.
    public void failed(String api, String user, String from, String why)
            throws InterruptedException {
        Audit.refused(api, user, from, why);
        Thread.sleep(pauseMillis(from, System.nanoTime()));
    }

    long pauseMillis(String from, long now) {
        synchronized (byAddress) {
            var before = byAddress.get(from);
            int times =
                    before == null || now - before.lastNanos > FORGOTTEN_NANOS
                            ? 0
                            : Math.min(before.times + 1, DOUBLINGS_MAX);
            byAddress.put(from, new Failed(times, now));
            return FIRST_MILLIS << times;
        }
    }
}
