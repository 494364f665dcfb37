package dev.mainstay.statemachine.storage;

import dev.mainstay.statemachine.tuning.Thresholds;
import dev.mainstay.support.CrashPoint;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/// Adds sorted rows to RocksDB as a finished file, which usually goes straight to the last level.
/// Belongs to the writing thread, which has entered the database's lifetime.
///
/// An ingested file is durable at once, but its batch and the batches before it only after the next
/// flush. To keep the state after a crash a prefix of the batches, such a file is undone:
///
/// 1. Before the ingestion, the [IngestJournal] records the file's number and key range.
/// 2. The file's batch stores that number in the row [#NUMBER_KEY].
/// 3. Opening deletes the key ranges of the files with a higher number than the stored one.
///
/// Step 3 deletes no other row, because the range was empty on disk too: the caller guarantees that
/// the range has no rows, and RocksDB refuses the file if a memtable has deletions in the range. A
/// file that was announced and never ingested is recognized by its first value.
final class FileIngestion {
    /// The row of [ColumnFamily#META] that this class reserves. It differs between members.
    private static final byte[] NUMBER_KEY = {'i'};

    private static final long JOURNAL_BYTES_MAX = Thresholds.of(1 << 20, 4 << 10);

    private final RocksDatabase database;
    private final IngestJournal journal;
    private final Path file;
    private final Flush flush;
    private long number;
    private long journalBytes;

    /// Makes all written batches durable.
    interface Flush {
        void run() throws RocksDBException;
    }

    FileIngestion(RocksDatabase database, Path directory, Flush flush) {
        this.database = database;
        this.flush = flush;
        journal = new IngestJournal(directory);
        file = directory.resolve("INGESTING");
    }

    /// Undoes the files whose batches a crash has lost. Call this before the first write.
    ///
    /// @param write writes a batch
    void recover(BatchWriter write) throws RocksDBException, IOException {
        var stored = database.rocks.get(database.handle(ColumnFamily.META), NUMBER_KEY);
        number = stored == null ? 0 : ByteBuffer.wrap(stored).getLong();
        var undo = new RocksBatch(database.ids());
        for (var entry : journal.read()) {
            if (entry.number() > number) {
                number = entry.number();
                var keys = entry.keys();
                var first = database.rocks.get(database.handle(entry.family()), keys.first());
                if (first != null && IngestJournal.checksum(first) == entry.firstValueSum()) {
                    var end = Arrays.copyOf(keys.last(), keys.last().length + 1);
                    undo.deleteRange(entry.family(), keys.first(), end);
                }
                storeNumber(undo);
            }
        }
        if (undo.count() > 0) {
            write.write(undo);
            flush.run();
            CrashPoint.INGEST_UNDONE.reach();
        }
        journal.clear();
        Files.deleteIfExists(file);
    }

    interface BatchWriter {
        void write(RocksBatch batch) throws RocksDBException;
    }

    /// Ingests the rows as part of `batch`, which the caller writes next. Returns false and adds no
    /// row if a memtable overlaps the rows, or the store is in memory.
    boolean ingest(ColumnFamily family, SortedRows rows, RocksBatch batch)
            throws RocksDBException, IOException {
        if (database.isInMemory()) {
            return false;
        }
        if (journalBytes > JOURNAL_BYTES_MAX) {
            flush.run();
            journal.clear();
        }
        try (var options = new IngestExternalFileOptions()) {
            int firstValueSum = SortedFileWriter.write(file, database.fileOptions(), rows);
            number++;
            var keys = new IngestJournal.Bounds(rows.firstKey(), rows.lastKey());
            journalBytes =
                    journal.append(new IngestJournal.Entry(number, family, keys, firstValueSum));
            CrashPoint.INGEST_ANNOUNCED.reach();
            storeNumber(batch);
            options.setMoveFiles(true).setAllowBlockingFlush(false);
            database.rocks.ingestExternalFile(
                    database.handle(family), List.of(file.toString()), options);
            CrashPoint.INGEST_ADDED.reach();
            return true;
        } catch (RocksDBException e) {
            var code = e.getStatus() == null ? null : e.getStatus().getCode();
            if (code == Status.Code.InvalidArgument || code == Status.Code.TryAgain) {
                return false;
            }
            throw e;
        } finally {
            // The name may be a hard link to a live file, which the next writer must not truncate.
            Files.deleteIfExists(file);
        }
    }

    private void storeNumber(RocksBatch batch) {
        batch.put(ColumnFamily.META, NUMBER_KEY, ByteBuffer.allocate(8).putLong(number).array());
    }
}
