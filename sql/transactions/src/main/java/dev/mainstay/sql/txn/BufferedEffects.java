package dev.mainstay.sql.txn;

import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.sql.txn.store.SpilledEffects;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.command.TxnId;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/// The effects of a large transaction, merged by key from its write buffer and its read set.
record BufferedEffects(WriteBuffer buffer, ReadSet readSet) implements SpilledEffects {

    @Override
    public Iterator<OfKey> iterator() {
        return new Merge(buffer.writes(new byte[0], null), readSet.keys());
    }

    private static final class Merge implements Iterator<OfKey> {

        private final Iterator<Write> writes;
        private final Iterator<Expect> expects;
        private @Nullable Write write;
        private @Nullable Expect expect;

        private Merge(Iterator<Write> writes, Iterator<Expect> expects) {
            this.writes = writes;
            this.expects = expects;
        }

        @Override
        public boolean hasNext() {
            write = write == null && writes.hasNext() ? writes.next() : write;
            expect = expect == null && expects.hasNext() ? expects.next() : expect;
            return write != null || expect != null;
        }

        @Override
        public OfKey next() {
            var _ = hasNext();
            OfKey next;
            if (write != null && (expect == null || write.key().compareTo(expect.key()) <= 0)) {
                boolean isExpected = expect != null && expect.key().equals(write.key());
                next = new OfKey(write.key(), write, isExpected ? expect : null);
            } else if (expect != null) {
                next = new OfKey(expect.key(), null, expect);
            } else {
                throw new NoSuchElementException();
            }
            write = next.write() == null ? write : null;
            expect = next.expect() == null ? expect : null;
            return next;
        }
    }

    /// Returns the effects of the transaction with this id.
    ///
    /// @param isLarge whether the writes and expectations stay here instead of being copied
    ReplicatedStore.Effects toEffects(
            TransactionId id, boolean isLarge, PrivateRanges privateRanges) {
        var writes = isLarge ? new ArrayList<Write>() : buffer.allWrites();
        var relied = new ArrayList<Expect>();
        if (!isLarge) {
            readSet.keys().forEachRemaining(relied::add);
        }
        var ranges = readSet.ranges.forCommit();
        privateRanges.finish(writes, relied, ranges);
        id.finish(writes, relied);
        return new ReplicatedStore.Effects(
                new TxnId(0, id.get()),
                ranges.isEmpty() ? 0 : readSet.ranges.since().revision(),
                0,
                writes,
                relied,
                ranges,
                null,
                0,
                isLarge ? this : null);
    }
}
