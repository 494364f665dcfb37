package dev.mainstay.statemachine.storage;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;

/// Loads RocksDB's native library, once per process.
///
/// This must happen before any RocksDB class is used, because several constructors call native code
/// without loading it.
final class RocksLibrary {

    /// A system property with the folder to use if the temporary one is mounted noexec.
    private static final String FALLBACK = "mainstay.native.fallback";

    /// Guarded by the class.
    private static boolean isLoaded;

    private RocksLibrary() {}

    static synchronized void load() {
        if (isLoaded) {
            return;
        }
        try {
            loadUnpacked();
            RocksDB.loadLibrary();
            isLoaded = true;
        } catch (IOException | RuntimeException | LinkageError e) {
            throw new StorageFailure("cannot load RocksDB's native code: " + e.getMessage(), e);
        }
    }

    // Unpacks the library into a private directory, loads it and deletes it. RocksDB itself would
    // delete its 17 MB only at exit, so a killed process would leave them behind. In a shared
    // directory it would also overwrite the file that other processes have mapped, and crash them.
    private static void loadUnpacked() throws IOException {
        var parent = System.getenv("ROCKSDB_SHAREDLIB_DIR");
        var temporary = Path.of(parent == null ? System.getProperty("java.io.tmpdir") : parent);
        var fallback = System.getProperty(FALLBACK);
        var directory =
                executableFolder(
                        fallback == null
                                ? List.of(temporary)
                                : List.of(temporary, Path.of(fallback)));
        try {
            NativeLibraryLoader.getInstance().loadLibrary(directory.toString());
        } finally {
            deleteAll(directory);
        }
    }

    /// Creates a folder in the first of `parents` that allows executables.
    static Path executableFolder(List<Path> parents) throws IOException {
        var causes = new ArrayList<String>();
        for (var parent : parents) {
            try {
                var folder = Files.createTempDirectory(parent, "rocksdb");
                var probe = Files.createFile(folder.resolve("probe"));
                boolean isExecutable =
                        probe.toFile().setExecutable(true) && Files.isExecutable(probe);
                Files.delete(probe);
                if (isExecutable) {
                    return folder;
                }
                Files.delete(folder);
                causes.add(parent + " is mounted noexec");
            } catch (IOException e) {
                causes.add(parent + " cannot be written (" + e + ")");
            }
        }
        throw new IOException(
                String.join(", and ", causes)
                        + ": name a folder that allows executables in ROCKSDB_SHAREDLIB_DIR");
    }

    private static void deleteAll(Path directory) {
        var files = directory.toFile().listFiles();
        // Where a loaded file cannot be deleted, RocksDB's own deletion at exit remains.
        boolean isEmpty = files != null;
        for (var file : files == null ? new File[0] : files) {
            isEmpty &= file.delete();
        }
        if (!isEmpty || !directory.toFile().delete()) {
            directory.toFile().deleteOnExit();
        }
    }
}
