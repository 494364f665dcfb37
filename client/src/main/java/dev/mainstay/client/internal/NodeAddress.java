package dev.mainstay.client.internal;

import com.google.common.net.InetAddresses;
import com.google.common.util.concurrent.Uninterruptibles;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A node's `host:port`, with the last IP address of that host. DNS may fail together with a node,
/// and a lookup cannot be cancelled, so another thread makes it. Thread-safe.
///
/// A name counts as deleted if its lookup fails promptly, and for a cause that the system does not
/// call temporary. The nodes' `NameResolver` has the same rule.
public final class NodeAddress {

    /// How long a lookup may take before the last address is used.
    private static final long PATIENCE_MILLIS = 100;

    /// A failure that takes so long is a timeout, whatever its message says.
    private static final long ANSWER_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// What glibc, musl and Windows say if no server has answered. The JDK passes on no error code.
    private static final Pattern NO_ANSWER =
            Pattern.compile("Temporary failure|Try again|temporary error");

    interface Lookup {
        InetAddress find(String host) throws UnknownHostException;
    }

    private final String host;
    private final String port;
    private final Lookup names;

    /// Open when no lookup is running. Guarded by `this`.
    private CountDownLatch lookup = new CountDownLatch(0);

    // Volatile, both: written by the lookup's thread.
    private volatile @Nullable InetAddress last;
    private volatile boolean isDeleted;

    NodeAddress(String address, Lookup names) {
        int colon = address.lastIndexOf(':');
        host = address.substring(0, Math.max(0, colon));
        port = address.substring(colon + 1);
        this.names = names;
        if (hasName()) {
            var unused = refresh();
        }
    }

    /// Returns false if the host is an IP address.
    public boolean hasName() {
        return !InetAddresses.isUriInetAddress(host);
    }

    /// Returns where to log in, or an unresolved address. The address of a deleted name may be
    /// another host's by now.
    ///
    /// @param millis how long to wait if the host has never had an address
    public InetSocketAddress resolve(long millis) {
        var found = resolveOrLast(millis);
        return isDeleted ? InetSocketAddress.createUnresolved(host, found.getPort()) : found;
    }

    /// Like [#resolve], also for a host that has vanished with its name.
    InetSocketAddress resolveOrLast(long millis) {
        int number = Integer.parseInt(port);
        if (!hasName()) {
            return new InetSocketAddress(host, number);
        }
        var unused =
                Uninterruptibles.awaitUninterruptibly(
                        refresh(),
                        last == null || isDeleted ? millis : PATIENCE_MILLIS,
                        TimeUnit.MILLISECONDS);
        var found = last;
        return found == null
                ? InetSocketAddress.createUnresolved(host, number)
                : new InetSocketAddress(found, number);
    }

    private synchronized CountDownLatch refresh() {
        if (lookup.getCount() == 0) {
            var next = new CountDownLatch(1);
            // A lookup would keep the carrier of a virtual thread.
            var thread = new Thread(() -> lookUp(next), "mainstay-lookup");
            thread.setDaemon(true);
            thread.start();
            lookup = next;
        }
        return lookup;
    }

    private void lookUp(CountDownLatch done) {
        long began = System.nanoTime();
        try {
            last = names.find(host);
            isDeleted = false;
        } catch (UnknownHostException e) {
            var message = String.valueOf(e.getMessage());
            // The JDK's cache repeats an earlier failure of either kind, with only the host's name.
            if (!message.equals(host)
                    && System.nanoTime() - began < ANSWER_NANOS
                    && !NO_ANSWER.matcher(message).find()) {
                isDeleted = true;
            }
        } finally {
            done.countDown();
        }
    }
}
