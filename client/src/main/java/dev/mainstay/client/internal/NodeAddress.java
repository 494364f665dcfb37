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
public final class NodeAddress {

    /// How long a lookup may take before the last address is used.
    private static final long PATIENCE_MILLIS = 100;

    /// What the usual systems say if DNS has answered that there is no such name.
    private static final Pattern NO_SUCH_NAME =
            Pattern.compile("not known|does not resolve|No address|No such host");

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
        try {
            last = names.find(host);
            isDeleted = false;
        } catch (UnknownHostException e) {
            if (NO_SUCH_NAME.matcher(String.valueOf(e.getMessage())).find()) {
                isDeleted = true;
            }
        } finally {
            done.countDown();
        }
    }
}
