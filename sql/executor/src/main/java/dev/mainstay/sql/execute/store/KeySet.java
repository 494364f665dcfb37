package dev.mainstay.sql.execute.store;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.memory.WorkArea;
import dev.mainstay.sql.spill.SpillMap;
import dev.mainstay.sql.spill.TempFile;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A set of keys of any size, for lookups that cannot wait for their partition. The first keys are
/// in a [KeyTable]. The others are in a file, and a [SpillMap] leads from their hashes to their
/// offsets. NULLs equal each other.
public final class KeySet implements AutoCloseable {

    private final KeyTable first;
    private final long limit;
    private final SpillMap offsets;
    private WorkArea area;
    private @Nullable SpillFile rest;

    /// @param limit the heap bytes to use before spilling
    public KeySet(HashableEquality[] equalities, long limit) {
        this.limit = limit;
        first = new KeyTable(equalities);
        offsets = new SpillMap(limit / 4, TempFile::ofSession);
        area = new WorkArea(limit);
    }

    public boolean isEmpty() {
        return first.size() == 0;
    }

    /// Adds a copy of the key if it is new.
    public void add(@Nullable Object[] key) {
        int hash = first.hash(key);
        if (contains(key, hash)) {
            return;
        }
        if (rest == null) {
            first.insert(key, hash);
            rest = area.isExceededBy(first.bytes()) ? new SpillFile() : null;
        } else {
            offsets.put(bytes(hash), rest.end(), null);
            rest.write(key);
        }
    }

    public boolean contains(@Nullable Object[] key) {
        return contains(key, first.hash(key));
    }

    private boolean contains(@Nullable Object[] key, int hash) {
        var file = rest;
        return first.find(key, hash) >= 0
                || (file != null
                        && offsets.findTag(
                                        bytes(hash), offset -> first.areSame(at(file, offset), key))
                                != SpillMap.NO_TAG);
    }

    private static @Nullable Object[] at(SpillFile file, long offset) {
        return Objects.requireNonNull(file.read(offset, offset + 1).next());
    }

    private static byte[] bytes(int hash) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(hash).array();
    }

    /// Returns whether some key equals this one in all columns where neither is NULL.
    public boolean mayContain(@Nullable Object[] key) {
        if (first.mayHave(key)) {
            return true;
        }
        if (rest != null) {
            var reader = rest.read(0, rest.end());
            for (var stored = reader.next(); stored != null; stored = reader.next()) {
                Interrupts.check();
                if (first.mayEqual(stored, 0, key)) {
                    return true;
                }
            }
        }
        return false;
    }

    /// Removes all keys and deletes the files. The set can then be used again.
    @Override
    public void close() {
        first.clear();
        area = new WorkArea(limit);
        offsets.close();
        if (rest != null) {
            rest.close();
            rest = null;
        }
    }
}
