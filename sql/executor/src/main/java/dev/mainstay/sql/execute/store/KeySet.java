package dev.mainstay.sql.execute.store;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.memory.WorkArea;
import dev.mainstay.sql.spill.SpillMap;
import dev.mainstay.sql.spill.TempFile;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A set of keys of any size, for lookups that cannot wait for their partition. The first keys are
/// in a [KeyTable]. The others are in a file, and a [SpillMap] leads from their hashes to their
/// offsets. NULLs equal each other.
public final class KeySet implements AutoCloseable {

    /// The most copies, and the most patterns of NULLs, with which [#mayContain] avoids reading all
    /// keys.
    private static final int COPIES_MAX = 16;

    private static final int PATTERNS_MAX = 1024;

    private final HashableEquality[] equalities;

    /// The sets of columns that are NULL together in some key.
    private final Set<BitSet> patterns = new HashSet<>();

    /// Copies of this set in which some columns are NULL in all keys, by those columns.
    private final Map<BitSet, KeySet> copies = new HashMap<>();

    private final KeyTable first;
    private final long limit;
    private final SpillMap offsets;
    private WorkArea area;
    private @Nullable SpillFile rest;

    /// @param limit the heap bytes to use before spilling
    public KeySet(HashableEquality[] equalities, long limit) {
        this.limit = limit;
        this.equalities = equalities;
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
        assert copies.isEmpty() : "a key is added after a search";
        if (patterns.size() <= PATTERNS_MAX) {
            patterns.add(nulls(key));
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

    /// Returns whether some key equals this one in all columns where neither is NULL. Call it only
    /// after the last [#add].
    public boolean mayContain(@Nullable Object[] key) {
        if (isEmpty()) {
            return false;
        }
        var unknown = nulls(key);
        if (unknown.cardinality() == key.length) {
            return true;
        }
        var searched = patterns.size() > PATTERNS_MAX ? null : without(unknown);
        return searched == null
                ? anyKey(stored -> first.mayEqual(stored, 0, key))
                : patterns.stream().anyMatch(pattern -> searched.contains(nulled(key, pattern)));
    }

    /// Returns the keys with NULL in these columns, or null if there are too many copies.
    private @Nullable KeySet without(BitSet columns) {
        if (columns.isEmpty()) {
            return this;
        }
        if (!copies.containsKey(columns) && copies.size() < COPIES_MAX) {
            var copy = new KeySet(equalities, limit / (2L * copies.size() + 2));
            copies.put(columns, copy);
            var _ =
                    anyKey(stored -> {
                        copy.add(nulled(stored, columns));
                        return false;
                    });
        }
        return copies.get(columns);
    }

    private boolean anyKey(Predicate<@Nullable Object[]> test) {
        for (int number = 0; number < first.size(); number++) {
            Interrupts.check();
            if (test.test(first.key(number))) {
                return true;
            }
        }
        if (rest != null) {
            var reader = rest.read(0, rest.end());
            for (var stored = reader.next(); stored != null; stored = reader.next()) {
                Interrupts.check();
                if (test.test(stored)) {
                    return true;
                }
            }
        }
        return false;
    }

    private static BitSet nulls(@Nullable Object[] key) {
        var nulls = new BitSet();
        for (int i = 0; i < key.length; i++) {
            nulls.set(i, key[i] == null);
        }
        return nulls;
    }

    private static @Nullable Object[] nulled(@Nullable Object[] key, BitSet columns) {
        @Nullable Object[] copy = new @Nullable Object[key.length];
        for (int i = 0; i < key.length; i++) {
            copy[i] = columns.get(i) ? null : key[i];
        }
        return copy;
    }

    /// Removes all keys and deletes the files. The set can then be used again.
    @Override
    public void close() {
        first.clear();
        patterns.clear();
        copies.values().forEach(KeySet::close);
        copies.clear();
        area = new WorkArea(limit);
        offsets.close();
        if (rest != null) {
            rest.close();
            rest = null;
        }
    }
}
