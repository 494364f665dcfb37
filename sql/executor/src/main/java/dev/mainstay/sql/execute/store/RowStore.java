package dev.mainstay.sql.execute.store;

import dev.mainstay.sql.memory.WorkArea;
import dev.mainstay.sql.spill.TempFile;
import dev.mainstay.sql.type.ValueSize;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Keeps rows in insertion order for repeated reading: on the heap up to a limit, and the rest in a
/// file. Rows may be added while it is read. PostgreSQL's counterpart is `tuplestore.c`.
public final class RowStore implements AutoCloseable {

    private final WorkArea area;
    private final List<@Nullable Object[]> first = new ArrayList<>();
    private final Supplier<TempFile> files;
    private long bytes;
    private @Nullable SpillFile file;
    private long size;

    /// @param limit the heap bytes to use before spilling
    public RowStore(long limit) {
        this(limit, TempFile::ofSession);
    }

    public RowStore(long limit, Supplier<TempFile> files) {
        this.files = files;
        area = new WorkArea(limit);
    }

    public long size() {
        return size;
    }

    public boolean isOnDisk() {
        return file != null;
    }

    /// Adds a copy of the row.
    public void add(@Nullable Object[] row) {
        size++;
        if (file == null) {
            bytes += ValueSize.of(row);
            if (first.isEmpty() || !area.isExceededBy(bytes)) {
                first.add(row.clone());
                return;
            }
            file = new SpillFile(files.get());
        }
        file.write(row);
    }

    public void clear() {
        close();
        first.clear();
        bytes = 0;
        size = 0;
    }

    @Override
    public void close() {
        if (file != null) {
            file.close();
            file = null;
        }
    }

    public Reader read() {
        return new Reader();
    }

    /// Returns the position that the next row will have.
    public long end() {
        return first.size() + (file == null ? 0 : file.end());
    }

    /// Reads from a position that [#end] returned.
    public Reader read(long position) {
        var reader = new Reader();
        reader.at = (int) Math.min(position, first.size());
        reader.rest = file == null ? null : file.read(position - reader.at, file.end());
        return reader;
    }

    /// A cursor over the rows.
    public final class Reader {

        private int at;
        private SpillFile.@Nullable Reader rest;

        /// Returns the next row, or null if there is none yet.
        public @Nullable Object @Nullable [] next() {
            if (at < first.size()) {
                return first.get(at++);
            }
            if (file == null) {
                return null;
            }
            if (rest == null) {
                rest = file.read(0, file.end());
            }
            rest.extend(file.end());
            return rest.next();
        }

        /// Returns the position of the next row.
        public long position() {
            return at + (rest == null ? 0 : rest.offset());
        }

        public void rewind() {
            at = 0;
            rest = null;
        }
    }
}
