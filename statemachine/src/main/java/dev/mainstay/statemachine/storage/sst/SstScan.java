package dev.mainstay.statemachine.storage.sst;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Merges runs of table files, and rows that are in no file yet, into the rows that a snapshot has
/// in a key range. Belongs to one thread.
///
/// After an `IOException` the rows so far are right, and [#rest] says where to go on.
public final class SstScan implements AutoCloseable {
    /// The files that all scans of a process may have open. RocksDB must never lack a handle.
    private static final Semaphore OPEN_FILES = new Semaphore(128);

    private final List<VersionCursor> inputs = new ArrayList<>();
    private final byte[] from;
    private int reservedFiles;

    /// The first `count` inputs that have a current version, in the order of those versions.
    private VersionCursor[] sorted = {};

    private int count;
    private boolean hasBegun;

    /// The last key whose newest version was returned, or was a deletion.
    private byte[] key = new byte[64];

    private int keyLength = -1;

    /// A row that overrides the files. A null `value` hides the key.
    public record Row(byte[] key, byte @Nullable [] value) {}

    /// @param runs lists of files, each of which is in key order without overlap
    /// @param newer each supplies rows in key order, and then null. Rows of one key must be equal
    /// @param snapshot the greatest visible sequence number
    public SstScan(
            List<List<LiveFile>> runs,
            List<Supplier<@Nullable Row>> newer,
            byte[] from,
            byte[] to,
            long snapshot)
            throws IOException {
        this.from = from;
        for (var run : runs) {
            var files =
                    run.stream()
                            .filter(file ->
                                    file.sequence() <= snapshot
                                            && Arrays.compareUnsigned(file.last(), from) >= 0
                                            && Arrays.compareUnsigned(file.first(), to) < 0)
                            .toList();
            if (!files.isEmpty()) {
                inputs.add(new SstRun(files, from, to, snapshot));
            }
        }
        int files = inputs.size();
        for (Supplier<@Nullable Row> rows : newer) {
            inputs.add(new NewerRows(rows));
        }
        if (!OPEN_FILES.tryAcquire(files)) {
            throw new IOException("scans have too many files open");
        }
        reservedFiles = files;
    }

    public boolean next() throws IOException {
        if (hasBegun) {
            advance();
        } else {
            begin();
        }
        for (; count > 0; advance()) {
            var first = sorted[0];
            if (first.keyLength != keyLength
                    || !Arrays.equals(first.key, 0, keyLength, key, 0, keyLength)) {
                key = key.length < first.keyLength ? new byte[2 * first.keyLength] : key;
                keyLength = first.keyLength;
                System.arraycopy(first.key, 0, key, 0, keyLength);
                if (!first.isDeletion) {
                    return true;
                }
            }
        }
        return false;
    }

    private void begin() throws IOException {
        hasBegun = true;
        sorted = new VersionCursor[inputs.size()];
        for (var input : inputs) {
            if (input.next()) {
                System.arraycopy(sorted, 0, sorted, 1, count++);
                sorted[0] = input;
                sink();
            }
        }
    }

    private void advance() throws IOException {
        if (count > 0 && sorted[0].next()) {
            sink();
        } else if (count > 0) {
            System.arraycopy(sorted, 1, sorted, 0, --count);
        }
    }

    /// Moves the first input to its place. It usually stays first.
    private void sink() {
        var moved = sorted[0];
        for (int at = 1; at < count && sorted[at].precedes(moved); at++) {
            sorted[at - 1] = sorted[at];
            sorted[at] = moved;
        }
    }

    public byte[] key() {
        return Arrays.copyOf(key, current().keyLength);
    }

    public byte[] value() {
        var row = current();
        return Arrays.copyOfRange(row.bytes, row.valueOffset, row.valueOffset + row.valueLength);
    }

    /// Returns the array that holds the value until the next step.
    public byte[] bytes() {
        return current().bytes;
    }

    public int valueOffset() {
        return current().valueOffset;
    }

    private VersionCursor current() {
        if (count == 0) {
            throw new IllegalStateException("the cursor is not at an entry");
        }
        return sorted[0];
    }

    /// Returns the least key that the scan has not passed.
    public byte[] rest() {
        return keyLength < 0 ? from : Arrays.copyOf(Arrays.copyOf(key, keyLength), keyLength + 1);
    }

    @Override
    public void close() {
        count = 0;
        inputs.forEach(VersionCursor::close);
        OPEN_FILES.release(reservedFiles);
        reservedFiles = 0;
    }

    private static final class NewerRows extends VersionCursor {
        private final Supplier<@Nullable Row> rows;

        NewerRows(Supplier<@Nullable Row> rows) {
            this.rows = rows;
            sequence = Long.MAX_VALUE;
        }

        @Override
        boolean next() {
            var row = rows.get();
            if (row == null) {
                return false;
            }
            key = row.key;
            keyLength = key.length;
            isDeletion = row.value == null;
            bytes = row.value == null ? key : row.value;
            valueLength = bytes.length;
            return true;
        }
    }
}
