package dev.mainstay.server.archive.store;

import dev.mainstay.consensus.DurableFiles;
import dev.mainstay.support.BlockOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// An [ObjectStore] in a directory. A file is written under a temporary name, synced, and renamed.
///
/// A directory that is missing may be mistyped or not mounted, and files written in its place would
/// be lost with this host. So only a file directly in a top folder creates that folder and the
/// root, but never the root's parent, and only after [MountTable] has judged the path.
final class DirectoryStore implements ObjectStore {
    /// The folder of unfinished files, within each top folder.
    private static final String UNFINISHED = "tmp";

    private final Path root;

    DirectoryStore(Path root) {
        this.root = root;
    }

    @Override
    public void put(String name, ArchiveFiles.Content content) throws IOException {
        write(name, content, true);
    }

    @Override
    public void putIfAbsent(String name, byte[] content) throws IOException {
        write(name, out -> out.write(content), false);
    }

    private void write(String name, ArchiveFiles.Content content, boolean replaces)
            throws IOException {
        var target = root.resolve(name);
        var folder = Objects.requireNonNull(target.getParent());
        var top = root.resolve(name.substring(0, name.indexOf('/')));
        if (folder.equals(top) && !Files.isDirectory(top)) {
            MountTable.ofThisHost().requireMounted(root);
            create(root);
            create(top);
        }
        var unfinished = top.resolve(UNFINISHED);
        create(unfinished);
        create(folder);
        var temporary = Files.createTempFile(unfinished, "", "");
        try {
            try (var file = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
                content.writeTo(new SteadyOutput(file));
                file.force(true);
            }
            if (replaces) {
                Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
            } else {
                linkIfAbsent(temporary, target);
            }
            DurableFiles.syncDirectory(folder);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    /// Publishes a file by a hard link, which is atomic on NFS too. A file system without links
    /// gets an exclusive create, whose content arrives a moment after its name.
    private static void linkIfAbsent(Path temporary, Path target) throws IOException {
        try {
            try {
                Files.createLink(target, temporary);
            } catch (FileSystemException | UnsupportedOperationException _) {
                Files.write(
                        target,
                        Files.readAllBytes(temporary),
                        StandardOpenOption.CREATE_NEW,
                        StandardOpenOption.SYNC);
            }
        } catch (FileAlreadyExistsException _) {
            // The caller reads what the faster writer has stored.
        }
    }

    @Override
    public String risk(Path data) throws IOException {
        return MountTable.ofThisHost().risk(root, data);
    }

    /// Creates a directory if it is missing, but not its parent.
    private static void create(Path folder) throws IOException {
        if (Files.isDirectory(folder)) {
            return;
        }
        var parent = Objects.requireNonNull(folder.getParent());
        try {
            Files.createDirectory(folder);
        } catch (NoSuchFileException e) {
            throw new IOException("there is no directory " + parent + ": mount or create it", e);
        } catch (FileAlreadyExistsException e) {
            // Another writer may have been faster.
            if (!Files.isDirectory(folder)) {
                throw e;
            }
        }
        DurableFiles.syncDirectory(parent);
    }

    @Override
    public InputStream get(String name) throws IOException {
        return Files.newInputStream(root.resolve(name));
    }

    @Override
    public Map<String, Long> list(String folder, String after) throws IOException {
        return list(folder, after, () -> {});
    }

    /// @param onProgress runs for each file
    Map<String, Long> list(String folder, String after, Runnable onProgress) throws IOException {
        var sizes = new TreeMap<String, Long>();
        try (var files = Files.newDirectoryStream(root.resolve(folder))) {
            for (var file : files) {
                onProgress.run();
                var name = file.getFileName().toString();
                if (name.compareTo(after) > 0) {
                    addSize(sizes, name, file);
                }
            }
        } catch (NoSuchFileException _) {
            // Folders are created with their first file.
        }
        return sizes;
    }

    private static void addSize(Map<String, Long> sizes, String name, Path file)
            throws IOException {
        try {
            sizes.put(name, Files.size(file));
        } catch (NoSuchFileException _) {
            // The file was pruned during the listing.
        }
    }

    @Override
    public List<String> folders() throws IOException {
        if (!Files.isDirectory(root)) {
            throw new IOException("there is no directory " + root);
        }
        try (var files = Files.list(root)) {
            return files.filter(Files::isDirectory)
                    .map(file -> file.getFileName().toString())
                    .sorted()
                    .toList();
        }
    }

    @Override
    public void delete(String name) throws IOException {
        Files.deleteIfExists(root.resolve(name));
    }

    @Override
    public void deleteEmptyFolder(String folder) throws IOException {
        var top = root.resolve(folder);
        DurableFiles.deleteTree(top.resolve(UNFINISHED));
        try (var inner = Files.list(top)) {
            for (var directory : inner.filter(Files::isDirectory).toList()) {
                Files.delete(directory);
            }
        }
        Files.delete(top);
    }

    @Override
    public void deleteUnfinished(String folder) throws IOException {
        var limit = Instant.now().minus(Duration.ofDays(1));
        var unfinished = folder + "/" + UNFINISHED;
        for (var name : list(unfinished, "").keySet()) {
            var file = root.resolve(unfinished).resolve(name);
            try {
                if (Files.getLastModifiedTime(file).toInstant().isBefore(limit)) {
                    Files.delete(file);
                }
            } catch (NoSuchFileException _) {
                // The file's writer has just finished.
            }
        }
    }

    @Override
    public void close() {}

    /// Appends to a file with [DurableFiles#writeSteadily], because the archive may share a disk
    /// with the Raft log.
    private static final class SteadyOutput extends BlockOutputStream {
        private final FileChannel file;
        private long size;

        SteadyOutput(FileChannel file) {
            this.file = file;
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            DurableFiles.writeSteadily(file, ByteBuffer.wrap(bytes, offset, length), size);
            size += length;
        }
    }
}
