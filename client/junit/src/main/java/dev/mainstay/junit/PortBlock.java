package dev.mainstay.junit;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/// A hundred consecutive TCP ports, which stay free while a node is down.
///
/// They lie below the ports that the kernel gives to outgoing connections. The UDP port with the
/// first number reserves the block against tests in other JVMs.
@SuppressWarnings("AddressSelection") // The nodes listen on this one address.
record PortBlock(int first, DatagramSocket reservation) implements AutoCloseable {

    static final String HOST = "127.0.0.1";

    private static final int LOWEST = 12_000;
    private static final int BLOCKS = 190;
    private static final int SIZE = 100;

    static PortBlock reserve() {
        int start = ThreadLocalRandom.current().nextInt(BLOCKS);
        for (int i = 0; i < BLOCKS; i++) {
            int first = LOWEST + (start + i) % BLOCKS * SIZE;
            try {
                var reservation = new DatagramSocket(new InetSocketAddress(HOST, first));
                if (IntStream.range(first, first + SIZE).allMatch(PortBlock::isFree)) {
                    return new PortBlock(first, reservation);
                }
                reservation.close();
            } catch (SocketException e) {
                // Another cluster has this block.
            }
        }
        throw new IllegalStateException("found no " + SIZE + " consecutive free ports");
    }

    private static boolean isFree(int port) {
        try (var socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(HOST, port));
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public void close() {
        reservation.close();
    }
}
