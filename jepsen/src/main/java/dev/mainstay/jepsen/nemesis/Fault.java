package dev.mainstay.jepsen.nemesis;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// A fault that is in effect.
public interface Fault {

    /// Returns the numbers of the affected nodes, for the history.
    List<Integer> targets();

    /// Describes the fault in one line.
    String description();

    /// Undoes the fault, and returns the evidence that it took effect. Called exactly once.
    Evidence heal() throws IOException, InterruptedException;

    /// The evidence that a fault took effect.
    ///
    /// @param isProven false fails the run, because a fault without a trace may not have happened
    /// @param trace such as `term 4 -> 5` or `312 packets dropped`
    /// @param violation what the nemesis itself has seen a node do wrong, which fails the run
    record Evidence(boolean isProven, String trace, Optional<String> violation) {

        public Evidence(boolean isProven, String trace) {
            this(isProven, trace, Optional.empty());
        }
    }
}
