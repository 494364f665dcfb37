package dev.mainstay.simulator.cluster;

import dev.mainstay.simulator.machine.Disk;
import dev.mainstay.simulator.machine.SimulatedProcess;
import dev.mainstay.statemachine.storage.ByteBatch;
import dev.mainstay.statemachine.storage.ByteCursor;
import dev.mainstay.statemachine.storage.ByteSnapshot;
import dev.mainstay.statemachine.storage.ByteStore;
import dev.mainstay.statemachine.storage.ColumnFamily;
import dev.mainstay.statemachine.storage.MemoryByteStore;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Takes the place of RocksDB. The rows are in memory, and a flush writes all of them to one file.
/// So a process that ends loses what it has not flushed, as it does with RocksDB.
final class SimulatedStore implements ByteStore {

    private final Disk disk = SimulatedProcess.current().host().disk();
    private final Path directory;
    private final boolean isReadOnly;
    private final Runnable onFreed;
    private final MemoryByteStore rows;
    private boolean isDirty;
    private boolean isClosed;

    SimulatedStore(Path directory, boolean isReadOnly, Runnable onFreed) {
        this.directory = directory;
        this.isReadOnly = isReadOnly;
        this.onFreed = onFreed;
        isDirty = !isReadOnly && !MemoryByteStore.isIn(directory);
        rows = isDirty ? new MemoryByteStore() : MemoryByteStore.openCheckpoint(directory);
        startFlush();
    }

    @Override
    public byte @Nullable [] get(ColumnFamily family, byte[] key) {
        return rows.get(family, key);
    }

    @Override
    public ByteCursor scan(
            ColumnFamily family, byte[] from, byte @Nullable [] to, boolean descending) {
        return rows.scan(family, from, to, descending);
    }

    @Override
    public ByteSnapshot openSnapshot() {
        return rows.openSnapshot();
    }

    @Override
    public ByteBatch newBatch() {
        return rows.newBatch();
    }

    @Override
    public void write(ByteBatch batch) {
        assert !isReadOnly;
        disk.awaitBatch();
        rows.write(batch);
        isDirty = true;
    }

    @Override
    public void flush() {
        if (isDirty) {
            disk.awaitSync();
            startFlush();
        }
    }

    @Override
    public void startFlush() {
        if (isDirty) {
            rows.saveIn(directory);
            isDirty = false;
        }
    }

    @Override
    public void checkpoint(Path target) {
        flush();
        rows.checkpoint(target);
    }

    @Override
    public void verify() {}

    @Override
    public Map<String, Long> gauges() {
        return rows.gauges();
    }

    @Override
    public void close() {
        if (!isClosed) {
            isClosed = true;
            flush();
            rows.close();
            onFreed.run();
        }
    }
}
