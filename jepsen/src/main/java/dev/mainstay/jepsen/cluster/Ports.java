package dev.mainstay.jepsen.cluster;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;

/// Free TCP ports on this machine, as blocks with a common base.
///
/// The ports of a stopped node look free. So the blocks follow each other from a random start, and
/// a port is handed out again only after a pass through the whole range.
public final class Ports {

    // Below the range from which the kernel takes the ports of outgoing connections.
    private static final int LOWEST = 12_000;
    private static final int HIGHEST = 31_000;
    private static final int ATTEMPTS = 200;

    /// Leaves room after a block for the nodes that `cluster add` starts there.
    private static final int GAP = 100;

    private static int next = ThreadLocalRandom.current().nextInt(LOWEST, HIGHEST);

    private Ports() {}

    /// Returns the first of `size` consecutive free ports.
    public static synchronized int freeBlock(int size) throws IOException {
        for (var attempt = 0; attempt < ATTEMPTS; attempt++) {
            var base = next + size > HIGHEST ? LOWEST : next;
            next = base + size + GAP;
            if (isFree(base, size)) {
                return base;
            }
        }
        throw new IOException("no block of %d free ports".formatted(size));
    }

    private static boolean isFree(int base, int size) {
        for (var port = base; port < base + size; port++) {
            if (!isFree(port)) {
                return false;
            }
        }
        return true;
    }

    private static boolean isFree(int port) {
        // Binds the wildcard address, so that a listener on any address counts.
        try (var socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(port));
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
