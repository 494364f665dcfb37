package dev.mainstay.server.security;

import dev.mainstay.consensus.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/// Creates files with mode 0600 and folders with mode 0700. The mode is set at creation, because a
/// process that opened a file before a later chmod could keep reading it.
public final class PrivateFiles {

    private PrivateFiles() {}

    /// Opens a new file for writing; fails if the name exists, also as a link.
    public static FileChannel create(Path file) throws IOException {
        return FileChannel.open(
                file,
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }

    /// Creates the folder unless it exists. Missing parents get the usual mode.
    public static void createFolder(Path folder) throws IOException {
        var parent = folder.toAbsolutePath().getParent();
        if (parent != null && !Files.isDirectory(folder)) {
            Files.createDirectories(parent);
            Files.createDirectories(
                    folder,
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rwx------")));
        }
    }

    /// Writes a new file; fails if the name exists.
    static void write(Path file, String text) throws IOException {
        try (var out = create(file)) {
            var left = ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII));
            while (left.hasRemaining()) {
                out.write(left);
            }
            out.force(true);
        }
        PemFiles.chownToFolderOwner(file);
    }

    /// Writes the file atomically.
    static void replace(Path file, String text) throws IOException {
        var part = file.resolveSibling(file.getFileName() + ".new");
        Files.deleteIfExists(part);
        write(part, text);
        Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
        DurableFiles.syncDirectory(file.toAbsolutePath().resolveSibling("."));
    }
}
