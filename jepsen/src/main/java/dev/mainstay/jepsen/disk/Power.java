package dev.mainstay.jepsen.disk;

import java.io.IOException;
import java.util.Map;
import java.util.OptionalInt;

/// A way to simulate a node's power loss.
interface Power {

    /// For the environment of the node's next process.
    Map<String, String> beforeStart(int node) throws IOException;

    /// Loses it.
    ///
    /// @param kill ends the node's process
    /// @return how many files are not what the node had written; empty if it has not come to its
    ///   disk since the last loss
    OptionalInt lose(int node, Runnable kill) throws IOException;
}
