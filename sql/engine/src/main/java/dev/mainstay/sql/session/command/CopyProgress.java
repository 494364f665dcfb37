package dev.mainstay.sql.session.command;

import dev.mainstay.sql.copy.ByteSlices;
import dev.mainstay.sql.copy.CopySink;
import dev.mainstay.sql.copy.CopySource;
import dev.mainstay.sql.service.Progress;
import java.util.List;

/// Counts the bytes and rows of one COPY for `pg_stat_progress_copy`, until it is closed.
final class CopyProgress implements AutoCloseable {

    private final Progress progress;

    /// @param table 0 for a query
    CopyProgress(Progress progress, boolean isFrom, int table) {
        this.progress = progress;
        progress.begin(new Progress.Task(isFrom ? "COPY FROM" : "COPY TO", table, 0, ""));
    }

    CopySource counted(CopySource source, boolean isBinary) {
        return new CopySource() {
            @Override
            public boolean await(int millis) {
                return source.await(millis);
            }

            @Override
            public int read(byte[] into, int from, int length) {
                int read = source.read(into, from, length);
                progress.add(Progress.Counter.BYTES, Math.max(0, read));
                if (!isBinary && progress.count(Progress.Counter.TUPLES_DONE) == 0) {
                    for (int i = from; i < from + read; i++) {
                        if (into[i] == '\n') {
                            progress.add(Progress.Counter.LINES_AHEAD, 1);
                        }
                    }
                }
                return read;
            }
        };
    }

    CopySink counted(CopySink sink) {
        return new CopySink() {
            @Override
            public void write(byte[] bytes, int from, int length) {
                sink.write(bytes, from, length);
                progress.add(Progress.Counter.BYTES, length);
            }

            @Override
            public void write(List<ByteSlices> row) {
                sink.write(row);
                row.forEach(part -> progress.add(Progress.Counter.BYTES, part.length()));
            }

            @Override
            public void end() {
                sink.end();
            }
        };
    }

    @Override
    public void close() {
        progress.end();
    }
}
