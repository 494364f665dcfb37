package dev.mainstay.server.backup;

import dev.mainstay.statemachine.storage.ByteStore;
import dev.mainstay.support.MessageDigests;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/// Checks or restores any file that a cluster can begin with: the output of `mainstay backup`, or
/// of `etcdctl snapshot save` against Mainstay or etcd.
///
/// The whole file is verified, and every error names it.
public final class BackupSource {

    private static final int CHECKSUM_BYTES = 32;

    /// The size of an etcd file is a multiple of this, apart from a snapshot's trailing checksum.
    private static final int SECTOR_BYTES = 512;

    private BackupSource() {}

    /// Verifies all of `file`, and returns a description of its contents.
    public static String check(Path file) throws IOException {
        if (isOwn(file)) {
            return BackupFile.check(file).describe();
        }
        try (var snapshot = open(file)) {
            var whole = currentBackup(file, snapshot);
            return whole.isPresent()
                    ? BackupFile.read(file, new Pieces(whole.get()), null).describe()
                    : EtcdState.describe(snapshot);
        } catch (IOException e) {
            throw named(file, e);
        }
    }

    /// Returns whether `file` holds the keys of an etcd, and no backup of a cluster of ours.
    public static boolean isOfEtcd(Path file) throws IOException {
        if (isOwn(file)) {
            return false;
        }
        try (var snapshot = open(file)) {
            return currentBackup(file, snapshot).isEmpty();
        } catch (IOException e) {
            throw named(file, e);
        }
    }

    /// Restores `file` into `directory` as the state of a new cluster, and returns the id of the
    /// cluster that it is from; empty for a snapshot of etcd.
    public static OptionalLong restore(Path file, Path directory) throws IOException {
        if (isOwn(file)) {
            return OptionalLong.of(StateImage.restore(file, directory).cluster());
        }
        Files.createDirectories(directory);
        try (var snapshot = open(file)) {
            var whole = currentBackup(file, snapshot);
            if (whole.isPresent()) {
                var header = BackupFile.read(file, new Pieces(whole.get()), directory);
                return OptionalLong.of(StateImage.finishRestore(file, header, directory).cluster());
            }
            long micros = Files.getLastModifiedTime(file).to(TimeUnit.MICROSECONDS);
            try (var rows = ByteStore.open(directory, StateImage.SMALL)) {
                var _ = EtcdState.fill(rows, snapshot, micros);
            }
            var _ = StateImage.prepareNewCluster(directory, /* isFork= */ false);
            return OptionalLong.empty();
        } catch (IOException e) {
            throw named(file, e);
        }
    }

    /// Returns our own backup within a snapshot, unless the snapshot's keys or users may be newer.
    /// An etcd that was restored from our snapshot keeps that bucket, and copies it into all its
    /// snapshots.
    private static Optional<BoltReader.Cursor> currentBackup(Path file, BoltReader snapshot)
            throws IOException {
        var whole = snapshot.bucket(EtcdSnapshot.WHOLE);
        boolean isCurrent =
                whole.isPresent()
                        && BackupFile.header(file, new Pieces(whole.get())).revision()
                                >= EtcdState.lastRevision(snapshot)
                        && (snapshot.bucket(EtcdSnapshot.MEMBERS).isEmpty()
                                || EtcdAuthBuckets.read(snapshot).isEmpty());
        return isCurrent ? snapshot.bucket(EtcdSnapshot.WHOLE) : Optional.empty();
    }

    private static IOException named(Path file, IOException e) {
        var why = String.valueOf(e.getMessage());
        return why.contains(file.toString())
                ? e
                : new IOException("%s cannot be used: %s".formatted(file, why), e);
    }

    /// Returns true for any file that is not a bbolt database, so that an unknown file is reported
    /// as not a backup.
    private static boolean isOwn(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            throw new IOException("there is no backup " + file);
        }
        try (var in = Files.newInputStream(file)) {
            return !BoltPage.isMeta(in.readNBytes(BoltPage.HEADER_BYTES + Integer.BYTES));
        }
    }

    private static BoltReader open(Path file) throws IOException {
        var snapshot = new BoltReader(file);
        try {
            long more = Files.size(file) - snapshot.bytes();
            if (more == CHECKSUM_BYTES) {
                requireChecksum(file, snapshot.bytes());
            } else if (more % SECTOR_BYTES != 0) {
                throw new IOException("its checksum is cut off");
            }
            return snapshot;
        } catch (IOException e) {
            snapshot.close();
            throw e;
        }
    }

    private static void requireChecksum(Path file, long bytes) throws IOException {
        var digest = MessageDigests.sha256();
        try (var in = new BufferedInputStream(Files.newInputStream(file))) {
            var buffer = new byte[1 << 18];
            for (long left = bytes; left > 0; ) {
                int count = in.read(buffer, 0, (int) Math.min(left, buffer.length));
                if (count < 0) {
                    throw new EOFException("it ends too early");
                }
                digest.update(buffer, 0, count);
                left -= count;
            }
            if (!Arrays.equals(in.readAllBytes(), digest.digest())) {
                throw new IOException("its checksum does not match");
            }
        }
    }

    /// Concatenates the values of a bucket.
    private static final class Pieces extends InputStream {

        private final BoltReader.Cursor entries;
        private int at;

        Pieces(BoltReader.Cursor entries) {
            this.entries = entries;
        }

        @Override
        public int read() throws IOException {
            var one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            while (at == entries.value().length) {
                if (!entries.next()) {
                    return -1;
                }
                at = 0;
            }
            int count = Math.min(length, entries.value().length - at);
            System.arraycopy(entries.value(), at, bytes, offset, count);
            at += count;
            return count;
        }
    }
}
