package dev.mainstay.consensus;

import java.nio.ByteBuffer;

/// A committed log entry in the form in which it is stored, sent and archived.
///
/// @param bytes what [EntryCodec] encodes, read-only; empty for one of Raft's own entries, such as
///   a configuration
public record CommittedEntry(LogPosition at, ByteBuffer bytes) {
    public CommittedEntry {
        bytes = bytes.slice().asReadOnlyBuffer();
    }

    /// Returns the bytes in a buffer whose position the caller may move.
    @Override
    public ByteBuffer bytes() {
        return bytes.duplicate();
    }

    public boolean hasCommands() {
        return bytes.hasRemaining();
    }

    /// Decodes an entry that has commands.
    public Entry decode() {
        return EntryCodec.decode(at, bytes);
    }
}
