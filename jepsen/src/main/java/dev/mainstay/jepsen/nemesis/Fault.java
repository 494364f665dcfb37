package dev.mainstay.jepsen.nemesis;

import java.io.IOException;
import java.util.List;

/// A fault that is in effect.
public interface Fault {

    /// Whom it hits, for the history: node numbers.
    List<Integer> targets();

    /// What was done, one line.
    String description();

    /// Undoes it. Called exactly once.
    Evidence heal() throws IOException, InterruptedException;

    /// The evidence that a fault took effect.
    ///
    /// @param isProven false fails the run, because a fault without a trace may not have happened
    /// @param trace such as `term 4 -> 5` or `312 packets dropped`
    record Evidence(boolean isProven, String trace) {}
}
