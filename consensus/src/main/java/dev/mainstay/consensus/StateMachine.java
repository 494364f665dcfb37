package dev.mainstay.consensus;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;

/// The state that the log replicates. The `server` module implements it on top of the store.
public interface StateMachine {

    /// Applies one committed entry. One thread calls this in log order, and indexes may be skipped.
    /// After a restart, an entry at or below [#durable] may be passed again and must be ignored.
    ///
    /// An invalid command gets a verdict that says so. An *exception* means that this member can no
    /// longer be trusted, and stops it.
    void apply(Entry entry);

    /// Lets the state start the disk reads of later entries. The apply thread calls this before
    /// each [#apply].
    default void prefetch(WaitingEntries waiting) {}

    /// Lets the state prepare for commands that a follower is syncing to its log, while `hasTime`
    /// holds. They may never be committed. Runs on the thread that has received them.
    default void preload(List<ByteBuffer> commands, BooleanSupplier hasTime) {}

    /// Reports that the log reached `at` with an entry that has no commands, such as a
    /// configuration. Reads that wait for that index can proceed.
    void advancedTo(LogPosition at);

    /// The last position whose effects are durable in the state itself: replay starts after it. Any
    /// thread.
    LogPosition durable();

    /// Returns the index up to which the log may be purged: [#durable], or less while another
    /// member fetches a checkpoint and will need the entries after it. Any thread.
    default LogIndex purgeLimit() {
        return durable().index();
    }

    /// Makes everything applied so far durable, which advances [#durable]. An adopted checkpoint is
    /// not affected. Called one at a time and never on the apply thread, which keeps running.
    void flush();

    /// Sets whether the disk is nearly full, in which case deleted data must be reclaimed soon.
    /// Called before every flush.
    default void setDiskFull(boolean isFull) {}

    /// Sets how much disk space compactions may use temporarily. Called several times a second, on
    /// a dedicated thread.
    default void setCompactionSpace(long bytes) {}

    /// Reads the whole checkpoint in `directory`, fails if it is damaged, and returns its log
    /// position. May take minutes; never called on the apply thread.
    LogPosition verify(Path directory) throws IOException;

    /// Makes a verified checkpoint the state that the next start opens. The running state is not
    /// affected. Never called on the apply thread.
    void adopt(Path directory) throws IOException;

    /// Switches the running state to the adopted checkpoint. Open read views keep the old state.
    /// Apply thread only.
    void install();
}
