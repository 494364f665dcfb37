package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.SqlErrors;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The large objects that a transaction has open, by the numbers that `lo_open` returns. A
/// descriptor that only reads retains the snapshot of the statement that has opened it. Not
/// thread-safe.
public final class LargeObjectDescriptors {
    /// One open large object.
    public static final class Descriptor {
        public final int oid;
        public final boolean isWritable;

        /// The revision that `ha.as_of` has chosen, or 0.
        public final long pastRevision;

        /// Null if the descriptor may write.
        public final @Nullable StatementSnapshot snapshot;

        public long position;

        private final long serial;

        private Descriptor(
                int oid,
                boolean isWritable,
                long pastRevision,
                @Nullable StatementSnapshot snapshot,
                long serial) {
            this.oid = oid;
            this.isWritable = isWritable;
            this.pastRevision = pastRevision;
            this.snapshot = snapshot;
            this.serial = serial;
        }
    }

    private final TransactionSnapshots snapshots;
    private final Map<Integer, Descriptor> open = new HashMap<>();
    private final BitSet numbers = new BitSet(0);
    private long opened;

    LargeObjectDescriptors(TransactionSnapshots snapshots) {
        this.snapshots = snapshots;
    }

    /// Opens an object, and returns the lowest free number.
    public int open(int oid, boolean isWritable, long pastRevision) {
        int number = numbers.nextClearBit(0);
        var snapshot = isWritable ? null : snapshots.retain();
        open.put(number, new Descriptor(oid, isWritable, pastRevision, snapshot, opened++));
        numbers.set(number);
        return number;
    }

    /// Returns a descriptor, or throws 42704.
    public Descriptor get(int number) {
        var descriptor = open.get(number);
        if (descriptor == null) {
            throw SqlErrors.undefinedObject("invalid large-object descriptor: " + number);
        }
        return descriptor;
    }

    public void close(int number) {
        var snapshot = get(number).snapshot;
        open.remove(number);
        numbers.clear(number);
        if (snapshot != null) {
            snapshot.release();
        }
    }

    public void closeAllOf(int oid) {
        closeIf(descriptor -> descriptor.oid == oid);
    }

    long mark() {
        return opened;
    }

    /// Closes the descriptors that were opened since a savepoint.
    void rollbackTo(long mark) {
        if (mark < opened) {
            closeIf(descriptor -> descriptor.serial >= mark);
        }
    }

    private void closeIf(Predicate<Descriptor> condition) {
        open.keySet().stream()
                .filter(number -> condition.test(get(number)))
                .toList()
                .forEach(this::close);
    }
}
