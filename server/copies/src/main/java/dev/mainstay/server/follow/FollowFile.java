package dev.mainstay.server.follow;

import dev.mainstay.consensus.DurableFiles;
import dev.mainstay.consensus.Identity;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The file `follow` in the data directory, which holds a [Following]. A node with this file pulls
/// its entries, and a node without it is a Raft member. Thread-safe.
public final class FollowFile {

    private final Path directory;

    /// Volatile: written under the monitor of this object.
    private volatile Following content;

    private FollowFile(Path directory, Following content) {
        this.directory = directory;
        this.content = content;
    }

    /// Returns null if the directory has no such file.
    public static @Nullable FollowFile open(Path directory) throws IOException {
        var file = directory.resolve(Identity.FOLLOW_FILE);
        try {
            return Files.exists(file)
                    ? new FollowFile(directory, Following.parse(Files.readString(file)))
                    : null;
        } catch (IllegalArgumentException e) {
            throw new IOException("the file " + file + " is damaged", e);
        }
    }

    /// Writes the file durably, or deletes it if `content` is null.
    public static void write(Path directory, @Nullable Following content) throws IOException {
        var file = directory.resolve(Identity.FOLLOW_FILE);
        if (content == null) {
            Files.deleteIfExists(file);
        } else {
            DurableFiles.replace(file, content.text().getBytes(StandardCharsets.UTF_8));
        }
    }

    public Following get() {
        return content;
    }

    public synchronized void update(UnaryOperator<Following> change) throws IOException {
        var next = change.apply(content);
        if (!next.equals(content)) {
            write(directory, next);
            content = next;
        }
    }
}
