package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.DurableFiles;
import dev.mainstay.consensus.LogIndex;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/// The file `adopted`: the index up to which this member's state may have come from a checkpoint or
/// a backup rather than from its own log.
///
/// A member applies only entries that its own log has synced. So a state beyond this index proves
/// that the log reached as far. A shorter log has lost synced entries, which a crash cannot
/// explain.
///
/// @param file absent before the first start, and in data from releases that did not write it
record AdoptedIndex(Path file) {

    /// Returns the file in the given data directory.
    static AdoptedIndex in(Path directory) {
        return new AdoptedIndex(directory.resolve("adopted"));
    }

    /// Raises the index durably. Call this before adopting a state that ends at `index`.
    void raiseTo(LogIndex index) throws IOException {
        if (!Files.exists(file) || index.compareTo(read()) > 0) {
            DurableFiles.replace(file, (index.value() + "\n").getBytes(StandardCharsets.US_ASCII));
        }
    }

    /// Returns how far the log must have been synced, given a state that is durable up to `state`.
    /// The first state ever seen here proves nothing, since it may have come from anywhere.
    LogIndex syncedBy(LogIndex state) throws IOException {
        if (!Files.exists(file)) {
            raiseTo(state);
        }
        return state.compareTo(read()) > 0 ? state : LogIndex.NONE;
    }

    LogIndex read() throws IOException {
        try {
            return new LogIndex(Long.parseLong(Files.readString(file).strip()));
        } catch (NumberFormatException e) {
            throw new IOException("%s holds no number".formatted(file), e);
        }
    }
}
