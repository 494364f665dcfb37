package dev.mainstay.statemachine.mvcc;

import dev.mainstay.statemachine.storage.ByteBatch;
import dev.mainstay.statemachine.storage.ByteCursor;
import dev.mainstay.statemachine.storage.ByteReader;
import dev.mainstay.statemachine.storage.ColumnFamily;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Encodes and reads the column family `changes`, which has one row per log entry, keyed by the
/// entry's first revision. A row holds the entry's time and, for each revision, its LSN,
/// transaction id and changed keys.
///
/// A row that grows beyond a megabyte continues in another row, keyed by the revision that it
/// starts with. Its part number is above 0 if that revision began in the previous row.
public final class ChangeRows {

    private static final byte FORMAT = 1;
    private static final int ROW_BYTES_MAX = 1 << 20;
    private static final int PUT = 1;

    private ChangeRows() {}

    /// One key changed by one revision. `previous` is the revision of the version that was
    /// overwritten or deleted, or 0.
    public record KeyChange(Key key, boolean isPut, long previous) {
        /// Stands last among the changes of a large transaction, in place of its intents.
        public static final KeyChange INTENTS = new KeyChange(Key.copyOf(), false, 0);

        void encode(ByteSink sink) {
            sink.int8(isPut ? PUT : 0).varint(previous).blob(key.bytes());
        }

        static KeyChange decode(ByteSource source) {
            boolean isPut = source.int8() == PUT;
            long previous = source.varint();
            return new KeyChange(Key.wrap(source.blob()), isPut, previous);
        }
    }

    /// One revision's changes, in the order in which the transaction made them.
    ///
    /// @param hasIntents whether the changes of [History#intentChanges] follow `touched`
    public record ChangeSet(
            long revision,
            long lsn,
            long micros,
            Id id,
            List<KeyChange> touched,
            boolean hasIntents) {}

    /// A transaction id, as two numbers.
    public record Id(long high, long low) {}

    /// Collects the rows of one entry. Belongs to one thread.
    public static final class Writer {

        private final long micros;
        private final ByteBatch batch;
        private final ByteSink row = new ByteSink(512);
        private long first;
        private int part;

        public Writer(long micros, ByteBatch batch) {
            this.micros = micros;
            this.batch = batch;
        }

        public void add(long revision, long lsn, Id id, List<KeyChange> touched) {
            assert revision > first || row.size() == 0 : revision + " follows " + first;
            int next = 0;
            do {
                if (row.size() > ROW_BYTES_MAX) {
                    finish();
                }
                if (row.size() == 0) {
                    part = next == 0 ? 0 : part + 1;
                    first = revision;
                    row.int8(FORMAT).int64(micros);
                }
                int end = endOfSection(touched, next);
                row.varint(revision).varint(lsn).int64(id.high).int64(id.low).varint(end - next);
                for (; next < end; next++) {
                    touched.get(next).encode(row);
                }
            } while (next < touched.size());
        }

        /// Puts what was added into the batch.
        public void finish() {
            if (row.size() > 0) {
                batch.put(ColumnFamily.CHANGES, key(first, part), row.toByteArray());
                row.clear();
            }
        }

        private static int endOfSection(List<KeyChange> touched, int from) {
            long bytes = 0;
            int end = from;
            while (end < touched.size() && bytes < ROW_BYTES_MAX) {
                bytes += touched.get(end++).key.length() + 16;
            }
            return end;
        }
    }

    /// Iterates over revisions in ascending order. Belongs to one thread; the caller closes it.
    public static final class Walk implements AutoCloseable {

        private final ByteCursor rows;
        private final long from;
        private final long afterLsn;
        private @Nullable ByteSource row;
        private long micros;
        private @Nullable ChangeSet begun;

        private Walk(ByteCursor rows, long from, long afterLsn) {
            this.rows = rows;
            this.from = from;
            this.afterLsn = afterLsn;
        }

        /// Returns the next whole revision, or null at the end. Must not be called after
        /// [#nextPart].
        public @Nullable ChangeSet next() {
            while (true) {
                var section = section();
                var done = begun;
                if (section != null && done != null && section.revision == done.revision) {
                    done.touched.addAll(section.touched);
                    begun =
                            new ChangeSet(
                                    done.revision,
                                    done.lsn,
                                    done.micros,
                                    done.id,
                                    done.touched,
                                    section.hasIntents);
                    continue;
                }
                begun = section;
                if (done != null) {
                    return done;
                }
                if (section == null) {
                    return null;
                }
            }
        }

        /// Returns up to about a megabyte of one revision's keys, or null at the end.
        public @Nullable ChangeSet nextPart() {
            return section();
        }

        private @Nullable ChangeSet section() {
            while (true) {
                if (row == null || row.remaining() == 0) {
                    if (!rows.next()) {
                        row = null;
                        return null;
                    }
                    row = open(rows.value());
                    micros = row.int64();
                }
                var section = read(row);
                if (section.revision >= from && section.lsn > afterLsn) {
                    return section;
                }
            }
        }

        private ChangeSet read(ByteSource source) {
            long revision = source.varint();
            long lsn = source.varint();
            var id = new Id(source.int64(), source.int64());
            int count = source.count(3);
            var touched = new ArrayList<KeyChange>(count);
            for (int i = 0; i < count; i++) {
                touched.add(KeyChange.decode(source));
            }
            boolean hasIntents = count > 0 && touched.getLast().equals(KeyChange.INTENTS);
            if (hasIntents) {
                touched.removeLast();
            }
            return new ChangeSet(revision, lsn, micros, id, touched, hasIntents);
        }

        @Override
        public void close() {
            rows.close();
        }
    }

    /// Walks the revisions from `from` on.
    public static Walk walk(ByteReader reader, long from) {
        var start = rowWith(reader, from);
        return new Walk(
                reader.scan(
                        ColumnFamily.CHANGES, start != null ? start : key(from, 0), null, false),
                from,
                -1);
    }

    /// Walks the revisions whose LSN is above `lsn`.
    ///
    /// @param newest the newest revision of the state
    static Walk walkAfter(ByteReader reader, long lsn, long newest) {
        long low = 0;
        long high = newest;
        // Binary search. Rows that start after `high` have only higher LSNs; the row that holds
        // `low` starts at or below `lsn`.
        while (low < high) {
            long middle = low + (high - low + 1) / 2;
            var row = start(reader, middle);
            if (row != null && row.lsn > lsn) {
                high = Math.max(low, Math.min(middle, row.revision) - 1);
            } else {
                low = middle;
            }
        }
        var row = start(reader, low);
        var from = key(row == null ? 0 : row.revision, 0);
        return new Walk(reader.scan(ColumnFamily.CHANGES, from, null, false), 0, lsn);
    }

    /// Returns the header of the row in which `revision` begins, or null.
    static @Nullable RowStart start(ByteReader reader, long revision) {
        try (var rows = reader.scan(ColumnFamily.CHANGES, key(0, 0), key(revision, 1), true)) {
            if (!rows.next()) {
                return null;
            }
            var row = open(rows.value());
            long micros = row.int64();
            long first = row.varint();
            return new RowStart(first, micros, row.varint());
        }
    }

    /// The first revision of a row, with its time and LSN.
    record RowStart(long revision, long micros, long lsn) {}

    /// Deletes at most `max` rows that hold only revisions below `limit`, starting at revision
    /// `done`, where the last call stopped. Returns the revision at which the next call should
    /// start.
    static long deleteBelow(ByteReader reader, long done, long limit, int max, ByteBatch batch) {
        var start = rowWith(reader, done);
        byte @Nullable [] last = null;
        int deleted = 0;
        long timestampsUntil = CorrectedClock.read(reader).lastCommit();
        long lastMicros = 0;
        try (var rows =
                reader.scan(ColumnFamily.CHANGES, start != null ? start : key(0, 0), null, false)) {
            while (rows.next()) {
                var row = rows.key();
                long revision = BigEndian.int64(row, 0);
                if (isContinuation(row) ? revision >= limit : revision > limit) {
                    return limit;
                }
                long micros = timestampsUntil == 0 ? 0 : open(rows.value()).int64();
                if (last != null) {
                    if (deleted++ == max) {
                        return Math.min(limit, BigEndian.int64(last, 0));
                    }
                    batch.delete(ColumnFamily.CHANGES, last);
                    if (lastMicros != micros && lastMicros <= timestampsUntil) {
                        batch.delete(ColumnFamily.META, MetaRows.timestamp(lastMicros));
                    }
                }
                last = row;
                lastMicros = micros;
            }
            return limit;
        }
    }

    private static boolean isContinuation(byte[] row) {
        return (row[8] | row[9] | row[10] | row[11]) != 0;
    }

    private static byte @Nullable [] rowWith(ByteReader reader, long revision) {
        try (var rows = reader.scan(ColumnFamily.CHANGES, key(0, 0), key(revision, 1), true)) {
            return rows.next() ? rows.key() : null;
        }
    }

    private static ByteSource open(byte[] row) {
        var source = new ByteSource(row);
        int format = source.int8();
        if (format != FORMAT) {
            throw source.malformedBehind(1, "unknown format of changes: " + format);
        }
        return source;
    }

    private static byte[] key(long revision, int part) {
        return new ByteSink(12).int64(revision).int32(part).toByteArray();
    }
}
