package dev.mainstay.consensus;

/// How fast a member stores and applies the log, by its own measurement.
///
/// @param syncMillis how long a sync of its log takes. A sync that hangs counts with its age
/// @param applyMillis how long it needs to apply the committed entries that it has
/// @param entryMillis how long it has needed at least for each of its latest entries
public record LogCondition(long syncMillis, long applyMillis, long entryMillis) {

    /// The condition of a member that measures no delay.
    public static final LogCondition PROMPT = new LogCondition(0, 0, 0);
}
