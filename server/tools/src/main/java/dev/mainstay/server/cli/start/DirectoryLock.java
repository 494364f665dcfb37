package dev.mainstay.server.cli.start;

import dev.mainstay.server.cli.terminal.CommandFailure;
import dev.mainstay.server.security.PrivateFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// Keeps a second process out of a folder. The operating system releases the lock when the process
/// ends.
public final class DirectoryLock implements AutoCloseable {

    public static final String FILE = "lock";

    private final FileChannel channel;

    private DirectoryLock(FileChannel channel) {
        this.channel = channel;
    }

    /// Takes the lock, and creates the folder if it is missing.
    public static DirectoryLock take(Path directory) throws CommandFailure, IOException {
        PrivateFiles.createFolder(directory);
        requireOwn(directory);
        var channel =
                FileChannel.open(
                        directory.resolve(FILE),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE);
        if (!isLocked(channel)) {
            channel.close();
            throw new CommandFailure(directory + " is in use by another process");
        }
        // RocksDB's native code is unpacked here if the temporary folder is mounted noexec.
        System.setProperty("mainstay.native.fallback", directory.toString());
        return new DirectoryLock(channel);
    }

    /// Refuses root in another user's folder, because the owner could not read the files later.
    private static void requireOwn(Path directory) throws CommandFailure, IOException {
        var user = System.getProperty("user.name", "");
        var owner = Files.getOwner(directory).getName();
        var lock = directory.resolve(FILE);
        boolean isUsed = Files.exists(lock) && Files.getOwner(lock).getName().equals(user);
        if (user.equals("root") && !owner.equals(user) && !isUsed) {
            throw new CommandFailure(
                    "%s belongs to %s: run this as that user, with sudo -u %s"
                            .formatted(directory, owner, owner));
        }
    }

    private static boolean isLocked(FileChannel channel) throws IOException {
        try {
            FileLock lock = channel.tryLock();
            return lock != null;
        } catch (OverlappingFileLockException _) {
            return false;
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
