package dev.mainstay.statemachine.storage;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;

/// Loads RocksDB's native code, once per process.
///
/// Must come before any other class of RocksDB: several of them call native code when they are
/// made, without loading it first.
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

    // RocksDB unpacks 17 MB into the temporary directory and deletes them at exit, which a killed
    // process does not reach. Once loaded the file is not needed; after the first time this does
    // nothing. Each process has a directory of its own: RocksDB itself would write into a shared
    // one
    // what others run from, and end them.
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

    /// Makes a folder in the first of `parents` from which code may be run.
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
