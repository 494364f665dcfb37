package dev.mainstay.client;

import java.util.regex.Pattern;

/// Identifies one transaction across all its attempts on all nodes. The cluster executes at most
/// one transaction per id.
///
/// To recover from a crash of the application, store [#toString] before the call, and later pass
/// the parsed id to [Database#outcome(TransactionId)].
///
/// @param high never 0
/// @param since a revision that the client knew before the first attempt
public record TransactionId(long high, long low, long since) {

    private static final Pattern TEXT = Pattern.compile("([0-9a-f]{16})([0-9a-f]{16})@([0-9]+)");

    public TransactionId {
        if (high == 0) {
            throw new IllegalArgumentException("ids of nodes begin with 0, not those of clients");
        }
        if (since < 0) {
            throw new IllegalArgumentException("no such revision: " + since);
        }
    }

    /// Parses the output of [#toString].
    public static TransactionId parse(String text) {
        var parts = TEXT.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("no transaction id: " + text);
        }
        return new TransactionId(
                Long.parseUnsignedLong(parts.group(1), 16),
                Long.parseUnsignedLong(parts.group(2), 16),
                Long.parseLong(parts.group(3)));
    }

    dev.mainstay.client.proto.TransactionId wire() {
        return dev.mainstay.client.proto.TransactionId.newBuilder()
                .setHigh(high)
                .setLow(low)
                .build();
    }

    @Override
    public String toString() {
        return "%016x%016x@%d".formatted(high, low, since);
    }
}
