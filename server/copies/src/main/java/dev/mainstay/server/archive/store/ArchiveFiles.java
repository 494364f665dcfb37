package dev.mainstay.server.archive.store;

import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import com.github.luben.zstd.ZstdOutputStreamNoFinalizer;
import com.github.luben.zstd.util.Native;
import com.google.common.hash.Funnels;
import com.google.common.hash.Hashing;
import dev.mainstay.server.config.ArchiveAccess;
import dev.mainstay.sql.setting.ArchiveUrl;
import dev.mainstay.support.BoundedCall;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// The files of an archive: compressed with Zstandard, checksummed, and encrypted if the node has a
/// key. Files are streamed, so memory does not depend on their size. Thread-safe.
public final class ArchiveFiles implements AutoCloseable {
    /// The first file of each top folder, which exists as long as the folder does. A member that
    /// can read it reaches the same archive as the folder's creator, and has the same key.
    public static final String MARKER = "timeline";

    /// The fastest regular level, because the leader compresses the log beside its other work.
    private static final int COMPRESSION_LEVEL = 1;

    private static final int BUFFER_BYTES = 64 << 10;

    /// So many of a hash's 64 digits depend only on the content.
    private static final int CONTENT_DIGITS = 48;

    private static final Duration MOUNT_TIMEOUT = Duration.ofSeconds(30);

    /// The last read that has timed out, by directory. While it hangs, further reads fail at once,
    /// and so a dead mount keeps only a few threads.
    private static final Map<String, Future<?>> OVERDUE = new ConcurrentHashMap<>();

    private final ArchiveUrl url;
    private final ObjectStore store;
    private final @Nullable ArchiveKey key;
    private final @Nullable Duration timeout;
    private final AtomicBoolean hasListingAdvanced = new AtomicBoolean();
    private final Map<String, ArchiveKey> keysByFolder = new ConcurrentHashMap<>();

    /// Produces the bytes of a file.
    public interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    /// A file was written with another key than this node's, or only one of the two has a key.
    public static final class WrongKeyException extends IOException {
        private static final long serialVersionUID = 1;

        WrongKeyException(String message) {
            super(message);
        }
    }

    private ArchiveFiles(
            ArchiveUrl url,
            ObjectStore store,
            @Nullable ArchiveKey key,
            @Nullable Duration timeout) {
        this.url = url;
        this.store = store;
        this.key = key;
        this.timeout = isDirectory() ? timeout : null;
    }

    /// Prepares the access to an archive, without contacting it.
    public static ArchiveFiles open(String url, ArchiveAccess access) throws IOException {
        return open(url, access, null);
    }

    /// Like [#open], and a directory's reads time out, as those of S3 do. A standby's archive may
    /// be lost with the primary's site, but the standby's threads are needed for the promotion.
    public static ArchiveFiles openWithTimeout(String url, ArchiveAccess access)
            throws IOException {
        return open(url, access, MOUNT_TIMEOUT);
    }

    static ArchiveFiles open(String url, ArchiveAccess access, @Nullable Duration timeout)
            throws IOException {
        ArchiveUrl parsed;
        try {
            parsed = ArchiveUrl.parse(url);
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
        loadCompression();
        var key = access.keyFile() == null ? null : ArchiveKey.read(access.keyFile());
        var bucket = parsed.bucket();
        var store =
                bucket == null
                        ? new DirectoryStore(Path.of(parsed.path()))
                        : BoundedCall.mayHang(
                                () -> S3Store.open(bucket, parsed.path(), access, System.getenv()));
        return new ArchiveFiles(parsed, store, key, timeout);
    }

    /// Makes a call that reads the archive. After a failure, the call may still fill its buffer.
    <T> T call(BoundedCall.External<T, IOException> read) throws IOException {
        if (timeout == null) {
            return BoundedCall.mayHang(read);
        }
        var directory = "the directory " + url.path();
        if (OVERDUE.computeIfPresent(directory, (_, call) -> call.isDone() ? null : call) == null) {
            var call = BoundedCall.start(directory, () -> BoundedCall.mayHang(read));
            do {
                if (call.awaitDone(timeout)) {
                    return call.await(timeout);
                }
            } while (hasListingAdvanced.getAndSet(false));
            OVERDUE.put(directory, call);
        }
        throw new IOException(directory + " does not answer");
    }

    /// Closes a file that was read. Closing waits for a read that hangs, so another thread does it.
    void release(InputStream file) {
        var _ =
                BoundedCall.start(
                        url(),
                        () -> {
                            BoundedCall.runMayHang(file::close);
                            return file;
                        });
    }

    /// Loads Zstandard's native library, from the data directory if the temporary one is noexec.
    private static void loadCompression() throws IOException {
        try {
            try {
                Native.load();
            } catch (LinkageError _) {
                Native.load(new File(System.getProperty("mainstay.native.fallback", ".")));
            }
        } catch (LinkageError e) {
            throw new IOException("cannot load Zstandard's native code: " + e.getMessage(), e);
        }
    }

    public String url() {
        return url.toString();
    }

    public String url(String name) {
        return url + "/" + name;
    }

    /// Returns whether the archive is a directory, which looks empty while it is not mounted.
    public boolean isDirectory() {
        return url.bucket() == null;
    }

    /// Throws if an archive cannot begin in this directory, which may be mistyped or not mounted.
    public static void checkDirectory(Path directory) throws IOException {
        MountTable.ofThisHost().requireMounted(directory);
        var parent = directory.getParent();
        if (parent != null && !Files.isDirectory(parent)) {
            throw new IOException("there is no directory " + parent + ": mount or create it");
        }
    }

    /// Returns why the archive is unlikely to last although it can be written; empty if there is no
    /// such sign.
    ///
    /// @param data the node's data directory
    public String risk(Path data) throws IOException {
        return BoundedCall.mayHang(() -> store.risk(data));
    }

    /// Writes a file durably. Readers see all of the file or nothing. The first file of a top
    /// folder must be directly in that folder, as the [#MARKER] is.
    public void write(String name, Content content) throws IOException {
        var folderKey = keyFor(name);
        Content encoded =
                stored -> {
                    var chunks = new ChunkOutput(stored, folderKey, name);
                    try (var out =
                            new BufferedOutputStream(
                                    new ZstdOutputStreamNoFinalizer(chunks, COMPRESSION_LEVEL)
                                            .setChecksum(true),
                                    BUFFER_BYTES)) {
                        content.writeTo(out);
                    }
                    chunks.finish();
                };
        BoundedCall.runMayHang(() -> store.put(name, encoded));
    }

    /// Writes a line of text as a file, unless the file exists. The text is not encrypted, so it
    /// stays readable when the key changes.
    public void createText(String name, String text) throws IOException {
        BoundedCall.runMayHang(
                () -> store.putIfAbsent(name, text.getBytes(StandardCharsets.UTF_8)));
    }

    /// Reads a file of [#createText].
    public String readText(String name) throws IOException {
        return call(() -> {
            try (var in = store.get(name)) {
                return new String(in.readNBytes(BUFFER_BYTES), StandardCharsets.UTF_8);
            }
        });
    }

    /// Returns the key for writing a file: the form of the key that its top folder's marker has.
    /// Members that run the version which began the folder know no other form.
    private @Nullable ArchiveKey keyFor(String name) throws IOException {
        var marker = name.replaceFirst("/.*", "") + "/" + MARKER;
        if (key == null || name.equals(marker)) {
            return key;
        }
        if (!keysByFolder.containsKey(marker)) {
            try (var in = chunks(marker, TransferMonitor.NONE)) {
                keysByFolder.put(marker, Objects.requireNonNull(in.key()));
            } catch (NoSuchFileException | WrongKeyException | DamagedFileException _) {
                // The check of the timeline reports these.
                return key;
            }
        }
        return keysByFolder.get(marker);
    }

    /// Opens a file. `monitor` hears of the stored bytes, as [#list] counts them.
    ///
    /// @throws NoSuchFileException if there is no such file
    public InputStream read(String name, TransferMonitor monitor) throws IOException {
        return new BufferedInputStream(
                new ZstdInputStreamNoFinalizer(chunks(name, monitor)), BUFFER_BYTES);
    }

    /// Reads a whole file, and throws if it is damaged.
    public void check(String name, TransferMonitor monitor) throws IOException {
        try (var in = chunks(name, monitor)) {
            in.transferTo(OutputStream.nullOutputStream());
        }
    }

    /// Reads a whole file that is named by [#nameOf], in any generation, and throws unless its
    /// content gives its name.
    public void checkContent(String name, TransferMonitor monitor) throws IOException {
        try (var in = read(name, monitor)) {
            if (!name.contains("/" + contentPart(nameOf(name, in::transferTo)))) {
                throw new DamagedFileException(url(name), "its content does not give its name");
            }
        }
    }

    private ChunkInput chunks(String name, TransferMonitor monitor) throws IOException {
        var stored = call(() -> store.get(name));
        try {
            return new ChunkInput(this, stored, key, name, monitor);
        } catch (IOException e) {
            release(stored);
            throw e;
        }
    }

    /// Returns a name in a top folder that depends only on the content. With a key, the name does
    /// not let anybody confirm a guess of the content.
    public String nameOf(String folder, Content content) throws IOException {
        var folderKey = keyFor(folder);
        var hash =
                (folderKey == null
                                ? Hashing.sha256()
                                : Hashing.hmacSha256(folderKey.derive("name")))
                        .newHasher();
        content.writeTo(Funnels.asOutputStream(hash));
        return hash.hash().toString();
    }

    /// Returns another name for the content that [#nameOf] has named `hash`. Generation 0 gives
    /// `hash` itself.
    public static String inGeneration(String hash, long generation) {
        long end = HexFormat.fromHexDigitsToLong(hash, CONTENT_DIGITS, hash.length());
        return contentPart(hash) + HexFormat.of().toHexDigits(end ^ generation);
    }

    /// Returns the part of a name that is the same in all generations.
    public static String contentPart(String hash) {
        return hash.substring(0, CONTENT_DIGITS);
    }

    /// Returns the stored sizes of a folder's files whose names sort after `after`, in order.
    public Map<String, Long> list(String folder, String after) throws IOException {
        return call(() ->
                store instanceof DirectoryStore directory
                        ? directory.list(folder, after, () -> hasListingAdvanced.set(true))
                        : store.list(folder, after));
    }

    /// Returns the names of the top folders, and throws if the archive does not exist.
    public List<String> folders() throws IOException {
        return call(store::folders);
    }

    /// Deletes a file, if it exists.
    public void delete(String name) throws IOException {
        BoundedCall.runMayHang(() -> store.delete(name));
    }

    /// Removes a top folder whose files have been deleted.
    public void deleteEmptyFolder(String folder) throws IOException {
        BoundedCall.runMayHang(() -> store.deleteEmptyFolder(folder));
    }

    /// Deletes what writers that died more than a day ago have left below a top folder.
    public void deleteUnfinished(String folder) throws IOException {
        BoundedCall.runMayHang(() -> store.deleteUnfinished(folder));
    }

    @Override
    public void close() {
        store.close();
    }
}
