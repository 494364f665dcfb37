package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.DurableFiles;
import dev.mainstay.consensus.LogIndex;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/// The index up to which a member's state may have come from elsewhere than its own log: from a
/// checkpoint or a backup. Kept in a file.
///
/// A member applies only what its own log has synced. So a state that reaches further than this
/// index proves that the log did, too: one that ends earlier was not cut short by a crash, it has
/// lost what it had.
///
/// @param file missing before the first start, and in the data of releases that did not write it
record AdoptedIndex(Path file) {

    /// @param directory the member's
    static AdoptedIndex in(Path directory) {
        return new AdoptedIndex(directory.resolve("adopted"));
    }

    /// Before a state that ends at `index` is adopted. Durable when it returns.
    void raiseTo(LogIndex index) throws IOException {
        if (!Files.exists(file) || index.compareTo(read()) > 0) {
            DurableFiles.replace(file, (index.value() + "\n").getBytes(StandardCharsets.US_ASCII));
        }
    }

    /// How far the log is known to have been synced, by a state that is durable up to `state`. The
    /// first state that is seen here may have come from anywhere.
    LogIndex syncedBy(LogIndex state) throws IOException {
        if (!Files.exists(file)) {
            raiseTo(state);
        }
        return state.compareTo(read()) > 0 ? state : LogIndex.NONE;
    }

    private LogIndex read() throws IOException {
        try {
            return new LogIndex(Long.parseLong(Files.readString(file).strip()));
        } catch (NumberFormatException e) {
            throw new IOException("%s holds no number".formatted(file), e);
        }
    }
}
