package dev.mainstay.jepsen.workload;

import java.time.Duration;
import java.util.List;

/// One open watch, as a queue of the messages that it received.
interface WatchSource extends AutoCloseable {

    /// One message of a watch stream.
    sealed interface Signal {}

    /// Changes: `[[revision, [event, …]], …]`, see the watch checker.
    ///
    /// @param revision the last one
    record Answer(long revision, Object tree) implements Signal {}

    /// All changes up to this revision have been delivered.
    record Progress(long revision) implements Signal {}

    /// The watch ended because its next revision is compacted.
    record Compacted(long revision) implements Signal {}

    /// The watch ended for a reason other than compaction.
    record Broken(String why) implements Signal {}

    /// Returns the revision after which the watch began, as the node reported it.
    long created();

    /// Returns the messages received since the last call, waiting at most `atMost` for the first.
    List<Signal> drain(Duration atMost) throws InterruptedException;

    void requestProgress();

    @Override
    void close();
}
