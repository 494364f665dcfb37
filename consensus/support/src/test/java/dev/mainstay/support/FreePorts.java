package dev.mainstay.support;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/// Hands out free TCP ports of the loopback address, each only once.
///
/// A port must stay free until its server starts, and while that server is stopped. So the ports
/// lie below those that the kernel gives to outgoing connections, and each JVM takes them from
/// ranges that it has reserved. A JVM reserves a range by binding the UDP port with the range's
/// first number, which the kernel releases however the JVM ends.
public final class FreePorts {

    /// `bin/test` keeps the ports from 8000 to 11999 for its scripts.
    private static final int LOWEST = 12_000;

    private static final int RANGES = 190;
    private static final int RANGE_SIZE = 100;
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    /// Keeps the sockets from the garbage collector, which would close them.
    private static final List<DatagramSocket> RESERVATIONS = new ArrayList<>();

    private static int next;
    private static int end;

    private FreePorts() {}

    public static int one() {
        return block(1);
    }

    /// Returns the first of `size` consecutive ports.
    public static synchronized int block(int size) {
        if (size < 1 || size > RANGE_SIZE) {
            throw new IllegalArgumentException("no range holds a block of " + size + " ports");
        }
        while (true) {
            if (next + size > end) {
                next = reserveRange();
                end = next + RANGE_SIZE;
            }
            int first = next;
            next += size;
            if (IntStream.range(first, next).allMatch(FreePorts::isFree)) {
                return first;
            }
        }
    }

    private static int reserveRange() {
        int start = ThreadLocalRandom.current().nextInt(RANGES);
        for (int i = 0; i < RANGES; i++) {
            int first = LOWEST + (start + i) % RANGES * RANGE_SIZE;
            try {
                RESERVATIONS.add(new DatagramSocket(first, LOOPBACK));
                return first;
            } catch (SocketException e) {
                // The range is reserved already.
            }
        }
        throw new IllegalStateException(
                "all "
                        + RESERVATIONS.size()
                        + " ranges of this JVM are used up, and no other is free");
    }

    private static boolean isFree(int port) {
        try (var socket = new ServerSocket(port, 1, LOOPBACK)) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
