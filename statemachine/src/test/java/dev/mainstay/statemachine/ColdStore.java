package dev.mainstay.statemachine;

import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.storage.ByteBatch;
import dev.mainstay.statemachine.storage.ByteCursor;
import dev.mainstay.statemachine.storage.ByteSnapshot;
import dev.mainstay.statemachine.storage.ByteStore;
import dev.mainstay.statemachine.storage.ColumnFamily;
import dev.mainstay.statemachine.storage.MemoryByteStore;
import dev.mainstay.support.Deadline;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// A store with a small cache, where a read by key or of a block that misses takes a millisecond.
/// All rows are cached until [#evictAll].
final class ColdStore implements ByteStore {

    static final int CACHED_ROWS = 700;

    private static final int BLOCK_ROWS = 20;
    private static final Duration READ = Duration.ofMillis(1);

    private record Place(ColumnFamily family, Key key) {}

    /// The misses of the thread that has created the store, and those of all other threads.
    final AtomicInteger ownMisses = new AtomicInteger();

    final AtomicInteger otherMisses = new AtomicInteger();
    final AtomicInteger concurrentMax = new AtomicInteger();

    private final AtomicInteger concurrent = new AtomicInteger();
    private final MemoryByteStore store = new MemoryByteStore();
    private final Thread owner = Thread.currentThread();
    private final SequencedSet<Place> cached = new LinkedHashSet<>();
    private boolean isCold;

    synchronized void evictAll() {
        isCold = true;
        cached.clear();
        ownMisses.set(0);
        otherMisses.set(0);
        concurrentMax.set(0);
    }

    synchronized boolean isCached(ColumnFamily family, byte[] key) {
        return !isCold || cached.contains(new Place(family, Key.wrap(key)));
    }

    private synchronized void cache(ColumnFamily family, byte[] key) {
        cached.addLast(new Place(family, Key.copyOf(key)));
        if (cached.size() > CACHED_ROWS) {
            cached.removeFirst();
        }
    }

    private void read(ColumnFamily family, byte[] key) {
        if (!isCached(family, key)) {
            (Thread.currentThread().equals(owner) ? ownMisses : otherMisses).incrementAndGet();
            concurrentMax.accumulateAndGet(concurrent.incrementAndGet(), Math::max);
            var _ = Deadline.in(READ).awaitUninterruptibly(READ, () -> false);
            concurrent.decrementAndGet();
        }
        cache(family, key);
    }

    @Override
    public byte @Nullable [] get(ColumnFamily family, byte[] key) {
        read(family, key);
        return store.get(family, key);
    }

    @Override
    public @Nullable Peeked peek(ColumnFamily family, byte[] key) {
        return isCached(family, key) ? new Peeked(get(family, key)) : null;
    }

    @Override
    public ByteCursor scan(
            ColumnFamily family, byte[] from, byte @Nullable [] to, boolean descending) {
        var rows = store.scan(family, from, to, descending);
        return new ByteCursor() {
            private int steps;

            @Override
            public boolean next() {
                boolean hasRow = rows.next();
                if (steps++ % BLOCK_ROWS == 0) {
                    read(family, steps == 1 || !hasRow ? from : rows.key());
                }
                return hasRow;
            }

            @Override
            public byte[] key() {
                return rows.key();
            }

            @Override
            public byte[] value() {
                return rows.value();
            }

            @Override
            public void close() {
                rows.close();
            }
        };
    }

    @Override
    public ByteCursor scanWithReadahead(ColumnFamily family, byte[] from, byte @Nullable [] to) {
        read(family, from);
        return store.scan(family, from, to, false);
    }

    @Override
    public ByteSnapshot openSnapshot() {
        return store.openSnapshot();
    }

    @Override
    public ByteBatch newBatch() {
        return store.newBatch();
    }

    @Override
    public void write(ByteBatch batch) {
        store.write(batch);
    }

    @Override
    public void flush() {}

    @Override
    public void startFlush() {}

    @Override
    public void checkpoint(Path directory) {
        store.checkpoint(directory);
    }

    @Override
    public void verify() {}

    @Override
    public Map<String, Long> gauges() {
        return store.gauges();
    }

    /// Keeps the rows, so that a test can open the store again.
    @Override
    public void close() {}
}
