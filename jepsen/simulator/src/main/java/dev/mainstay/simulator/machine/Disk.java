package dev.mainstay.simulator.machine;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/// A host's disk. The files are real ones, but a sync takes only simulated time, and a loss of
/// power undoes the latest writes of channels that were not synced. Changes of folders are durable
/// at once.
public final class Disk {

    private final RandomGenerator random;

    /// By the file system's key, which a rename keeps.
    private final Map<Object, DirtyFile> dirty = new LinkedHashMap<>();

    private long syncNanos = 500_000;
    private long applyNanos;

    /// The state of a part of a file before a write.
    private record Undo(long position, byte[] bytes, long size) {}

    /// @param file stays open when the program closes or renames the file
    private record DirtyFile(RandomAccessFile file, List<Undo> writes) {}

    Disk(RandomGenerator random) {
        this.random = random;
    }

    /// Adds to the time of each sync; a negative time takes that back.
    public void slowSyncs(Duration time) {
        syncNanos += time.toNanos();
    }

    /// Adds to the time of each batch of the store, as if applying had to read from the disk.
    public void slowStore(Duration time) {
        applyNanos += time.toNanos();
    }

    /// Waits as long as a batch of the store takes. Other threads sometimes run meanwhile.
    public void awaitBatch() {
        SimulatedThread.current().sleep(applyNanos + random.nextInt(2));
    }

    public void awaitSync() {
        SimulatedThread.current().sleep(syncNanos + random.nextLong(500_000));
    }

    /// Notes a file that was opened for writing, and returns its key.
    Object track(Path path) throws IOException {
        var key = key(path);
        if (!dirty.containsKey(key)) {
            dirty.put(
                    key,
                    new DirtyFile(new RandomAccessFile(path.toFile(), "rw"), new ArrayList<>()));
        }
        return key;
    }

    static Object key(Path path) throws IOException {
        return Files.readAttributes(path, BasicFileAttributes.class).fileKey();
    }

    void beforeWrite(Object key, long position, long length) throws IOException {
        var entry = dirty.get(key);
        if (entry != null) {
            long size = entry.file.length();
            var old = new byte[(int) Math.max(0, Math.min(length, size - position))];
            entry.file.seek(position);
            entry.file.readFully(old);
            entry.writes.add(new Undo(position, old, size));
        }
    }

    /// Makes the writes durable that have happened before this call.
    void sync(Object key) {
        var entry = dirty.get(key);
        List<Undo> writes = entry == null ? new ArrayList<>() : entry.writes;
        var last = writes.isEmpty() ? null : writes.getLast();
        awaitSync();
        writes.subList(0, writes.indexOf(last) + 1).clear();
    }

    void losePower() {
        try {
            for (var entry : dirty.values()) {
                try (var file = entry.file) {
                    int kept = random.nextBoolean() ? 0 : random.nextInt(entry.writes.size() + 1);
                    for (var undo : entry.writes.subList(kept, entry.writes.size()).reversed()) {
                        file.seek(undo.position);
                        file.write(undo.bytes);
                        file.setLength(undo.size);
                    }
                }
            }
            dirty.clear();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
