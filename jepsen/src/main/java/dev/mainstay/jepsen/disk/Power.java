package dev.mainstay.jepsen.disk;

import java.io.IOException;
import java.util.Map;
import java.util.OptionalInt;

/// A way to simulate a node's power loss.
interface Power {

    /// Prepares the node's disk, and returns environment variables for its next process.
    Map<String, String> beforeStart(int node) throws IOException;

    /// Cuts the node's power.
    ///
    /// @param kill ends the node's process
    /// @return how many files differ from what the node had written; empty if the node has not used
    ///   its disk since the last power loss
    OptionalInt lose(int node, Runnable kill) throws IOException;
}
