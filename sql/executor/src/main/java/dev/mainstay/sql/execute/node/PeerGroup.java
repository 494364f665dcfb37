package dev.mainstay.sql.execute.node;

/// The current row's peers: the rows that the window's ORDER BY does not distinguish from it.
final class PeerGroup {

    private final WindowPartition partition;
    private long row;
    private long start;
    private long end = -1;
    private long number;

    PeerGroup(WindowPartition partition) {
        this.partition = partition;
    }

    /// Moves to the next row, or with 0 to the first row of a new partition.
    void move(long to) {
        if (to == 0) {
            start = 0;
            number = 0;
            end = -1;
        } else if (end >= 0 ? to >= end : !partition.arePeers(to - 1, to)) {
            start = to;
            number++;
            end = -1;
        }
        row = to;
    }

    long start() {
        return start;
    }

    /// Returns the position after the last peer.
    long end() {
        if (end < 0) {
            long at = row + 1;
            while (partition.has(at) && partition.arePeers(row, at)) {
                at++;
            }
            end = at;
        }
        return end;
    }

    /// Returns the number of peer groups before this one.
    long number() {
        return number;
    }
}
