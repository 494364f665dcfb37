package dev.mainstay.jepsen.report;

/// The status that one node reported at one moment of the run.
///
/// @param nanos since the run began
/// @param applied the applied log index; 0 if unknown
public record NodeSample(long nanos, int node, State state, long term, long applied) {

    public enum State {
        LEADS,
        FOLLOWS,
        /// The node did not respond.
        SILENT
    }
}
