package dev.mainstay.server.archive.store;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// A place that keeps whole files by name. Names are relative, with `/` between folders.
/// Thread-safe.
interface ObjectStore extends AutoCloseable {

    /// Writes a file durably. Readers see all of the file or nothing, also if `content` throws.
    void put(String name, ArchiveFiles.Content content) throws IOException;

    /// Writes a small file durably, unless it exists. Of several writers one succeeds, and each
    /// learns which by reading the file.
    void putIfAbsent(String name, byte[] content) throws IOException;

    /// @throws NoSuchFileException if there is no such file
    InputStream get(String name) throws IOException;

    /// Returns the sizes of a folder's files whose names sort after `after`, by their names within
    /// the folder, in order. A folder that does not exist is empty.
    Map<String, Long> list(String folder, String after) throws IOException;

    /// Returns the names of the top folders.
    ///
    /// @throws IOException also if the directory or the bucket does not exist
    List<String> folders() throws IOException;

    /// Deletes a file, if it exists.
    void delete(String name) throws IOException;

    /// Removes a top folder whose files have been deleted, with what its writers left unfinished. A
    /// store without directories has nothing to remove.
    default void deleteEmptyFolder(String folder) throws IOException {
        deleteUnfinished(folder);
    }

    /// Deletes what writers that died more than a day ago have left below a top folder.
    void deleteUnfinished(String folder) throws IOException;

    /// See [ArchiveFiles#risk].
    default String risk(Path data) throws IOException {
        return "";
    }

    @Override
    void close();
}
