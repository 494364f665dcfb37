package dev.mainstay.jepsen.cluster.link;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.DelayQueue;
import java.util.concurrent.Delayed;
import java.util.concurrent.TimeUnit;

/// An Ethernet switch between taps, whose links can be cut, delayed and made lossy. It does netem's
/// job on kernels without netem. One platform thread reads each tap, and one more delivers delayed
/// frames.
///
/// Port k belongs to node k. A frame is routed by the last byte of its destination address, which
/// [#hardwareAddress] sets; a broadcast goes to all ports.
final class FrameSwitch implements AutoCloseable {

    private static final int GROUP_BIT = 1;
    private static final int LAST_OF_ADDRESS = 5;

    private final LinkTable table;
    private final List<Tap> taps;
    private final List<Thread> threads = new ArrayList<>();
    private final DelayQueue<Late> late = new DelayQueue<>();
    // The last delivery time of each link. Only the source port's reader thread uses a row.
    private final long[][] lastDue;
    // Volatile, because all threads read it.
    private volatile boolean isClosed;

    /// @param taps one for each node; closed with the switch
    FrameSwitch(LinkTable table, List<Tap> taps) {
        this.table = table;
        this.taps = List.copyOf(taps);
        this.lastDue = new long[taps.size()][taps.size()];
        for (var port = 0; port < taps.size(); port++) {
            var from = port;
            threads.add(start("switch-" + port, () -> readAll(from)));
        }
        threads.add(start("switch-late", this::deliverLate));
    }

    /// Returns the MAC address that the node's interface must have.
    static String hardwareAddress(int node) {
        return "02:00:00:00:00:%02x".formatted(node);
    }

    private static Thread start(String name, Runnable task) {
        return Thread.ofPlatform().name(name).daemon().start(task);
    }

    private record Late(byte[] frame, int to, long due) implements Delayed {

        @Override
        public long getDelay(TimeUnit unit) {
            return unit.convert(due - System.nanoTime(), TimeUnit.NANOSECONDS);
        }

        @Override
        public int compareTo(Delayed other) {
            return Long.compare(due, ((Late) other).due);
        }
    }

    private void readAll(int from) {
        try (var memory = Arena.ofConfined()) {
            var room = Tap.frameRoom(memory);
            var poll = Tap.pollRoom(memory);
            while (!isClosed) {
                var length = taps.get(from).read(room, poll);
                if (length > LAST_OF_ADDRESS) {
                    pass(from, room.asSlice(0, length));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void pass(int from, MemorySegment frame) {
        var isForAll = (frame.get(ValueLayout.JAVA_BYTE, 0) & GROUP_BIT) != 0;
        int meant = frame.get(ValueLayout.JAVA_BYTE, LAST_OF_ADDRESS);
        for (var to = 0; to < taps.size(); to++) {
            if (to != from && (isForAll || to == meant)) {
                pass(from, to, frame);
            }
        }
    }

    private void pass(int from, int to, MemorySegment frame) {
        var link = table.link(from, to);
        var hindrance = link.now();
        if (hindrance.isCut() || Link.isLost(hindrance)) {
            link.count();
            return;
        }
        var now = System.nanoTime();
        var delay = Link.travelNanos(hindrance);
        if (delay + link.latencyNanos() == 0 && lastDue[from][to] - now <= 0) {
            taps.get(to).write(frame);
            return;
        }
        if (delay > 0) {
            link.count();
        }
        // Keeps frames in order, because TCP would mistake reordering for loss.
        lastDue[from][to] = Math.max(lastDue[from][to] + 1, now + link.latencyNanos() + delay);
        late.add(new Late(Tap.bytes(frame), to, lastDue[from][to]));
    }

    private void deliverLate() {
        try (var memory = Arena.ofConfined()) {
            var room = Tap.frameRoom(memory);
            while (!isClosed) {
                var next = late.take();
                MemorySegment.copy(
                        next.frame, 0, room, ValueLayout.JAVA_BYTE, 0, next.frame.length);
                taps.get(next.to).write(room.asSlice(0, next.frame.length));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        isClosed = true;
        threads.getLast().interrupt();
        try {
            for (var thread : threads) {
                thread.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        taps.forEach(Tap::close);
    }
}
