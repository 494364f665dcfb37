package dev.mainstay.sql.decode;

import dev.mainstay.sql.copy.ByteSlices;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A connection in the CopyBoth mode of the replication protocol. A broken connection shows as an
/// `UncheckedIOException`. Belongs to the session's thread.
public interface CopyBoth extends AutoCloseable {

    /// Buffers one CopyData message.
    void write(byte[] header, List<ByteSlices> body);

    void flush();

    /// Returns the client's next CopyData message, or null if none has arrived.
    byte @Nullable [] poll();

    /// Returns whether [#poll] has met the client's CopyDone.
    boolean isDone();

    /// Leaves the mode, and answers the client's CopyDone if there was one.
    @Override
    void close();
}
