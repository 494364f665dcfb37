package dev.mainstay.sql.execute.store;

import dev.mainstay.sql.memory.GrowthCheck;
import dev.mainstay.sql.memory.WorkArea;
import dev.mainstay.sql.type.ValueSize;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Rows with random access by number, from 0. When they exceed the limit, chunks are spilled to a
/// file and loaded again on demand.
public final class RowBuffer implements AutoCloseable {

    /// A chunk ends at this many rows, or at `CHUNK_BYTES`.
    private static final int CHUNK = Thresholds.of(128, 2);

    private static final int CHUNK_BYTES = 128 << 10;
    private static final int LEAST_LOADED = Thresholds.of(8, 2);

    private static final class Chunk {
        private final long first;
        private int count;
        private @Nullable Object @Nullable [][] rows = new @Nullable Object[CHUNK][];
        private long bytes;
        private long start = -1;
        private long end;

        private Chunk(long first) {
            this.first = first;
        }

        private boolean has(long number) {
            return first <= number && number < first + count;
        }
    }

    private final WorkArea area;

    /// Checks the node's heap for chunks that cannot be spilled because they are in use.
    private final GrowthCheck room = new GrowthCheck();

    private final List<@Nullable Chunk> chunks = new ArrayList<>();
    private @Nullable SpillFile file;
    private long size;
    private long bytes;
    private int loaded;
    private int firstKept;
    private int hand;

    /// The chunk of the last look-up.
    private @Nullable Chunk recent;

    /// @param limit the heap bytes to use before spilling
    public RowBuffer(long limit) {
        area = new WorkArea(limit);
    }

    public long size() {
        return size;
    }

    /// Adds a row, and takes ownership of its array.
    public void add(@Nullable Object[] row) {
        var chunk = chunks.isEmpty() ? null : chunks.getLast();
        if (chunk == null || chunk.count == CHUNK || chunk.bytes >= CHUNK_BYTES) {
            chunk = new Chunk(size);
            chunks.add(chunk);
            loaded++;
        }
        long added = ValueSize.of(row);
        load(chunk)[chunk.count++] = row;
        chunk.bytes += added;
        bytes += added;
        size++;
        shrink(chunk);
        room.reach(bytes);
    }

    public @Nullable Object[] row(long number) {
        var chunk = recent;
        if (chunk == null || !chunk.has(number)) {
            chunk = find(number);
            recent = chunk;
        }
        return load(chunk)[(int) (number - chunk.first)];
    }

    private Chunk find(long number) {
        int low = firstKept;
        int high = chunks.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            var chunk = chunks.get(middle);
            if (chunk != null && chunk.has(number)) {
                return chunk;
            }
            if (chunk != null && chunk.first > number) {
                high = middle - 1;
            } else {
                low = middle + 1;
            }
        }
        throw new AssertionError("row " + number + " was forgotten");
    }

    /// Frees rows before `before`; they must not be requested again.
    public void discardBefore(long before) {
        while (firstKept < chunks.size() - 1) {
            var next = chunks.get(firstKept + 1);
            if (next == null || next.first > before) {
                return;
            }
            var chunk = chunks.set(firstKept++, null);
            if (chunk != null && chunk.rows != null) {
                bytes -= chunk.bytes;
                loaded--;
            }
        }
    }

    private @Nullable Object[][] load(Chunk chunk) {
        var rows = chunk.rows;
        if (rows == null) {
            rows = new @Nullable Object[CHUNK][];
            if (file == null) {
                throw new AssertionError("rows were lost");
            }
            var reader = file.read(chunk.start, chunk.end);
            int place = 0;
            for (var row = reader.next(); row != null; row = reader.next()) {
                rows[place++] = row;
            }
            chunk.rows = rows;
            bytes += chunk.bytes;
            loaded++;
            shrink(chunk);
            room.reach(bytes);
        }
        return rows;
    }

    /// Spills chunks round robin, except the one in use and the unfinished last one.
    private void shrink(Chunk used) {
        while (loaded > LEAST_LOADED && area.isExceededBy(bytes)) {
            hand = hand < firstKept || hand >= chunks.size() - 1 ? firstKept : hand;
            var chunk = chunks.get(hand++);
            if (chunk == null || chunk.rows == null || chunk.equals(used)) {
                continue;
            }
            if (chunk.start < 0) {
                write(chunk, chunk.rows);
            }
            chunk.rows = null;
            bytes -= chunk.bytes;
            loaded--;
        }
    }

    private void write(Chunk chunk, @Nullable Object[][] rows) {
        if (file == null) {
            file = new SpillFile();
        }
        chunk.start = file.end();
        for (int i = 0; i < chunk.count; i++) {
            file.write(rows[i]);
        }
        chunk.end = file.end();
    }

    public void clear() {
        close();
        chunks.clear();
        size = 0;
        bytes = 0;
        loaded = 0;
        firstKept = 0;
        hand = 0;
        recent = null;
    }

    @Override
    public void close() {
        if (file != null) {
            file.close();
            file = null;
        }
    }
}
