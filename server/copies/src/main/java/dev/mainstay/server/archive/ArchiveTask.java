package dev.mainstay.server.archive;

import dev.mainstay.server.archive.store.TransferMonitor;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;

/// Work that the [Archiver] repeats on a thread of its own. It belongs to that thread.
interface ArchiveTask {

    /// Does what is due.
    ///
    /// @param monitor must hear of all progress, and throws when the node stops
    void step(ArchiveSettings settings, TransferMonitor monitor) throws IOException;

    /// Returns whether this node's role gives the task no urgent work, so that its steps can be
    /// further apart.
    boolean isIdle();

    /// Releases the connection to the archive.
    void disconnect();

    /// Describes a failure in one line. The messages of file errors are often only a path.
    static String describe(Throwable failure) {
        return switch (failure) {
            case AccessDeniedException _ -> "permission denied: " + failure.getMessage();
            case NoSuchFileException _ -> "no such file: " + failure.getMessage();
            case FileAlreadyExistsException _, NotDirectoryException _ ->
                    "not a directory: " + failure.getMessage();
            case IOException _ ->
                    String.valueOf(failure.getMessage()).lines().findFirst().orElse("");
            default -> failure.toString();
        };
    }
}
