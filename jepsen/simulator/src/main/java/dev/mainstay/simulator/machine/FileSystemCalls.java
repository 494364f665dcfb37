package dev.mainstay.simulator.machine;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileTime;
import java.util.Iterator;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Replaces the JDK's methods whose answers depend on the real file system.
public final class FileSystemCalls {

    private static final String FILES = "java.nio.file.Files";
    private static final long FREE_BYTES = 1L << 40;

    private FileSystemCalls() {}

    @Replaces("java.nio.channels.FileChannel")
    public static FileChannel open(
            Path path, Set<? extends OpenOption> options, FileAttribute<?>[] attributes)
            throws IOException {
        return new DiskFile(path, options, attributes);
    }

    /// The lock ends with its process.
    @Replaces("java.nio.channels.FileChannel")
    public static FileLock tryLock(FileChannel file) throws IOException {
        SimulatedProcess.current().descriptors.add(file);
        return file.tryLock(0, Long.MAX_VALUE, false);
    }

    @Replaces(FILES)
    public static DirectoryStream<Path> newDirectoryStream(Path folder) throws IOException {
        return newDirectoryStream(folder, "*");
    }

    /// Lists the files in the order of their names.
    @Replaces(FILES)
    public static DirectoryStream<Path> newDirectoryStream(Path folder, String glob)
            throws IOException {
        PathMatcher wanted =
                glob.equals("*")
                        ? _ -> true
                        : folder.getFileSystem().getPathMatcher("glob:" + glob);
        var sorted = new TreeSet<Path>();
        try (var files =
                Files.newDirectoryStream(folder, file -> wanted.matches(file.getFileName()))) {
            files.forEach(sorted::add);
        }
        return new DirectoryStream<>() {
            @Override
            public Iterator<Path> iterator() {
                return sorted.iterator();
            }

            @Override
            public void close() {}
        };
    }

    @Replaces(FILES)
    public static FileTime getLastModifiedTime(Path path, LinkOption[] options) throws IOException {
        var _ = Files.size(path);
        return FileTime.from(Host.START);
    }

    /// Only [#getUsableSpace] may be asked of the result.
    @Replaces(FILES)
    public static @Nullable FileStore getFileStore(Path path) {
        return null;
    }

    @Replaces(value = "java.nio.file.FileStore", scope = Replaces.Scope.APPLICATION_CALLS)
    public static long getUsableSpace(@Nullable FileStore store) {
        return FREE_BYTES;
    }

    @Replaces("java.io.File")
    public static long getUsableSpace(File file) {
        return FREE_BYTES;
    }
}
