package dev.mainstay.sql.execute.parallel;

import dev.mainstay.sql.type.ValueSize;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The ranges of one parallel scan, and who computes each. Thread-safe.
///
/// Threads of this node take the ranges in order, and each other node begins at a place of its own,
/// so that its cache keeps the same rows from scan to scan. When no range is left, threads of this
/// node also take those that other nodes have not answered yet, and the first result counts. So
/// nobody has to wait for another node.
final class RangeQueue {

    private static final long POLL_MILLIS = 10;

    /// The rows of one range.
    ///
    /// @param isRemote whether another node has computed them
    record Result(List<@Nullable Object[]> rows, long bytes, boolean isRemote) {}

    private enum Owner {
        NOBODY,
        OTHER_NODE,
        THIS_NODE,
        DONE
    }

    private final Owner[] owners;
    private final @Nullable Result[] results;
    private final long bytesMax;

    /// The size of the results that the session has not taken.
    private long bytes;

    /// The range whose result the session takes next.
    private int head;

    private boolean isStopped;

    /// The number of threads that ask other nodes and that this node waits for.
    private int awaited;

    /// @param bytesMax while the results take more, only the range that the session waits for is
    ///   begun
    RangeQueue(int count, long bytesMax) {
        owners = new Owner[count];
        Arrays.fill(owners, Owner.NOBODY);
        results = new @Nullable Result[count];
        this.bytesMax = bytesMax;
    }

    /// Returns a range for the session's thread, or -1 if there is none now.
    synchronized int claim() {
        if (head == owners.length) {
            return -1;
        }
        if (awaited > 0 && (bytes <= bytesMax || isStopped || owners[head] != Owner.NOBODY)) {
            return -1;
        }
        int end =
                isStopped
                        ? head
                        : bytes > bytesMax ? Math.min(head + 1, owners.length) : owners.length;
        for (var owner : List.of(Owner.NOBODY, Owner.OTHER_NODE)) {
            for (int i = head; i < end; i++) {
                if (owners[i] == owner) {
                    owners[i] = Owner.THIS_NODE;
                    return i;
                }
            }
        }
        return -1;
    }

    /// Returns a range for a worker, or -1 if none is left.
    synchronized int claimForWorker() {
        awaitRoom();
        return claim();
    }

    /// Returns the first free range from `start` on for another node, or -1 if none is left.
    synchronized int claimForNode(int start) {
        awaitRoom();
        for (int i = 0; i < owners.length && !isStopped; i++) {
            int range = (start + i) % owners.length;
            if (owners[range] == Owner.NOBODY) {
                owners[range] = Owner.OTHER_NODE;
                return range;
            }
        }
        return -1;
    }

    private void awaitRoom() {
        while (bytes > bytesMax && !isStopped) {
            pause();
        }
    }

    /// Changes the number of threads to which this node leaves all ranges.
    synchronized void addAwaited(int more) {
        awaited += more;
        notifyAll();
    }

    /// Takes back a range that another node has not computed.
    synchronized void release(int range) {
        if (owners[range] == Owner.OTHER_NODE) {
            owners[range] = Owner.NOBODY;
        }
    }

    /// Ends an attempt. If an attempt that was still wanted has failed, the others would probably
    /// fail too, and all stop.
    ///
    /// @param rows null if the attempt was abandoned
    void finish(int range, @Nullable List<@Nullable Object[]> rows, boolean isRemote) {
        long size = rows == null ? 0 : rows.stream().mapToLong(ValueSize::of).sum();
        synchronized (this) {
            if (owners[range] != Owner.DONE && rows != null) {
                owners[range] = Owner.DONE;
                results[range] = new Result(rows, size, isRemote);
                bytes += size;
            } else if (owners[range] != Owner.DONE) {
                isStopped = true;
            }
            notifyAll();
        }
    }

    synchronized boolean isUnwanted(int range) {
        return isStopped || owners[range] == Owner.DONE;
    }

    /// Waits a moment unless the next range [#isReady].
    synchronized void awaitHead() {
        if (!isReady()) {
            pause();
        }
    }

    /// Returns whether [#take] may be called.
    synchronized boolean isReady() {
        return isUnwanted(head);
    }

    /// Returns the result of the next range, or null if the session must read that range itself.
    synchronized @Nullable Result take() {
        var result = results[head];
        results[head] = null;
        owners[head++] = Owner.DONE;
        bytes -= result == null ? 0 : result.bytes;
        notifyAll();
        return result;
    }

    synchronized void stop() {
        isStopped = true;
        notifyAll();
    }

    @SuppressWarnings("WaitNotInLoop") // the callers loop
    private synchronized void pause() {
        try {
            wait(POLL_MILLIS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            isStopped = true;
        }
    }
}
