package dev.mainstay.sql.type;

import static dev.mainstay.sql.type.BinaryJsonFormat.STRIDE;
import static dev.mainstay.sql.type.BinaryJsonFormat.afterVarint;
import static dev.mainstay.sql.type.BinaryJsonFormat.end;
import static dev.mainstay.sql.type.BinaryJsonFormat.kind;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.memory.NodeHeap;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/// A jsonb array or object in its binary form, which is searched, compared, printed and stored
/// again without being decoded. Immutable.
///
/// It keeps nothing that it has decoded, and a part gets a copy of its bytes if it takes less than
/// half of the array. So [#heapBytes] stays true, and one key of a document that a sort holds does
/// not keep the whole document in memory.
public final class BinaryJson implements JsonEntries {

    /// The first byte of a stored value in this form. The text form begins with 1.
    public static final byte VERSION = 2;

    private final byte[] bytes;
    private final int at;
    private final int count;
    private final int first;

    /// Whether parts always share the array: see [#borrow].
    private final boolean isBorrowed;

    private BinaryJson(byte[] bytes, int at, boolean isBorrowed) {
        this.bytes = bytes;
        this.at = at;
        this.isBorrowed = isBorrowed;
        count = BinaryJsonFormat.count(bytes, at);
        first = BinaryJsonFormat.firstEntry(bytes, at);
    }

    /// Returns the stored form of a value, which begins with [#VERSION].
    public static byte[] store(Json value) {
        return BinaryJsonEncoder.encode(value);
    }

    /// Reads a stored value from an array that the result may keep.
    public static Json load(byte[] stored) {
        return read(stored, 1, false, false);
    }

    /// Reads the stored value that begins at `from`, in an array that the result must not keep.
    public static Json load(byte[] row, int from) {
        return read(row, from + 1, true, false);
    }

    /// Returns the same value for a search that visits its parts many times. No part is copied, so
    /// a part that outlives the search must pass [#keep].
    public static Json borrow(Json value) {
        var binary = value.binary();
        return binary == null ? value : read(binary.bytes, binary.at, false, true);
    }

    /// Ends the effect of [#borrow] on a value or one of its parts.
    public static Json keep(Json value) {
        var binary = value.binary();
        return binary == null || !binary.isBorrowed
                ? value
                : read(binary.bytes, binary.at, binary.isSmall(binary.at), false);
    }

    private static Json read(byte[] bytes, int at, boolean copies, boolean isBorrowed) {
        int kind = kind(bytes, at);
        return switch (kind) {
            case BinaryJsonFormat.NULL -> Json.Null.VALUE;
            case BinaryJsonFormat.FALSE -> Json.Bool.FALSE;
            case BinaryJsonFormat.TRUE -> Json.Bool.TRUE;
            case BinaryJsonFormat.STRING -> new Json.Text(BinaryJsonFormat.string(bytes, at));
            case BinaryJsonFormat.NUMBER -> new Json.Numeral(BinaryJsonFormat.number(bytes, at));
            case BinaryJsonFormat.ARRAY, BinaryJsonFormat.OBJECT -> {
                var entries =
                        copies
                                ? new BinaryJson(copy(bytes, at), 0, false)
                                : new BinaryJson(bytes, at, isBorrowed);
                yield kind == BinaryJsonFormat.ARRAY
                        ? new Json.Array(entries)
                        : new Json.Members(entries);
            }
            default -> throw new IllegalStateException("unknown kind of jsonb value: " + kind);
        };
    }

    private static byte[] copy(byte[] bytes, int at) {
        int end = end(bytes, at);
        NodeHeap.OF_PROCESS.need(end - at);
        return Arrays.copyOfRange(bytes, at, end);
    }

    private boolean isSmall(int part) {
        return end(bytes, part) - part < bytes.length / 2;
    }

    private Json part(int part) {
        Interrupts.check();
        return read(bytes, part, !isBorrowed && isSmall(part), isBorrowed);
    }

    @Override
    public int size() {
        return count;
    }

    @Override
    public int depth() {
        return BinaryJsonFormat.depth(bytes, at);
    }

    @Override
    public @Nullable Json get(String key) {
        int found = find(key);
        return found < 0 ? null : part(found);
    }

    @Override
    public boolean has(String key) {
        return find(key) >= 0;
    }

    /// Returns the position of a key's value, or -1.
    private int find(String key) {
        var wanted = key.getBytes(StandardCharsets.UTF_8);
        // Finds the last run of entries whose first key is not greater than the wanted one.
        int low = 0;
        for (int high = BinaryJsonFormat.offsets(count); low < high; ) {
            int middle = (low + high + 1) >>> 1;
            if (compareKey(run(middle), wanted) <= 0) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        for (int next = run(low), end = end(bytes, at); next < end; ) {
            int order = compareKey(next, wanted);
            int value = end(bytes, next);
            if (order >= 0) {
                return order == 0 ? value : -1;
            }
            next = end(bytes, value);
        }
        return -1;
    }

    private int compareKey(int key, byte[] wanted) {
        int from = afterVarint(bytes, key);
        int order = end(bytes, key) - from - wanted.length;
        for (int i = 0; order == 0 && i < wanted.length; i++) {
            order = Byte.compareUnsigned(bytes[from + i], wanted[i]);
        }
        return order;
    }

    /// Returns the position of the entry with the number `run * STRIDE`.
    private int run(int run) {
        int offset = first - Integer.BYTES * (BinaryJsonFormat.offsets(count) - run + 1);
        return run == 0 ? first : first + (int) BinaryJsonFormat.OFFSET.get(bytes, offset);
    }

    @Override
    public Json get(int index) {
        assert index >= 0 && index < count && !isObject() : index + " of " + count;
        int next = run(index / STRIDE);
        for (int i = index % STRIDE; i > 0; i--) {
            next = end(bytes, next);
        }
        return part(next);
    }

    private boolean isObject() {
        return kind(bytes, at) == BinaryJsonFormat.OBJECT;
    }

    @Override
    public String[] keys() {
        NodeHeap.OF_PROCESS.need((long) Integer.BYTES * count);
        var keys = new String[count];
        for (int i = 0, next = first; i < count; i++, next = end(bytes, end(bytes, next))) {
            Interrupts.check();
            keys[i] = BinaryJsonFormat.string(bytes, next);
        }
        return keys;
    }

    @Override
    public Json[] values() {
        NodeHeap.OF_PROCESS.need((long) Integer.BYTES * count);
        var values = new Json[count];
        int i = 0;
        for (var value : this) {
            values[i++] = value;
        }
        return values;
    }

    @Override
    public Iterator<Json> iterator() {
        return new Iterator<>() {
            private int next = first;
            private int left = count;

            @Override
            public boolean hasNext() {
                return left > 0;
            }

            @Override
            public Json next() {
                if (left-- <= 0) {
                    throw new NoSuchElementException();
                }
                int value = isObject() ? end(bytes, next) : next;
                next = end(bytes, value);
                return part(value);
            }
        };
    }

    /// Returns the size of the array that this value keeps in memory.
    public int heapBytes() {
        return bytes.length;
    }

    /// Returns the value as text, as `jsonb_out` does.
    public String text() {
        return BinaryJsonPrinter.print(bytes, at);
    }

    int compareTo(BinaryJson other, Collator collator) {
        return BinaryJsonFormat.compare(bytes, at, other.bytes, other.at, collator);
    }

    /// Returns whether both are equal, and their numbers have the same scales. Such values have the
    /// same bytes.
    boolean isSame(BinaryJson other) {
        return Arrays.equals(
                bytes, at, end(bytes, at), other.bytes, other.at, end(other.bytes, other.at));
    }

    /// Returns the size of the binary form.
    int length() {
        return end(bytes, at) - at;
    }

    void copyTo(byte[] target, int position) {
        System.arraycopy(bytes, at, target, position, length());
    }
}
