package dev.mainstay.statemachine.mvcc;

import java.util.ArrayList;
import java.util.List;

/// What the [StateMetadata] records about large transactions. Usually that is [#NONE].
///
/// @param sets the transactions that have intents, in the order of their first parts
/// @param recent the revisions above the recent bound that large transactions made, ascending
public record LargeTransactions(List<IntentSet> sets, List<Long> recent) {
    public static final LargeTransactions NONE = new LargeTransactions(List.of(), List.of());

    public LargeTransactions {
        sets = List.copyOf(sets);
        recent = List.copyOf(recent);
    }

    /// Returns the transactions that are committed and not yet wholly folded.
    public List<IntentSet> committed() {
        return sets.isEmpty() ? sets : sets.stream().filter(IntentSet::isCommitted).toList();
    }

    /// Writes nothing for [#NONE], so that builds without large transactions read the metadata.
    void encode(ByteSink sink) {
        if (!sets.isEmpty() || !recent.isEmpty()) {
            sink.varint(sets.size());
            sets.forEach(set -> set.encode(sink));
            sink.varint(recent.size());
            recent.forEach(sink::varint);
        }
    }

    static LargeTransactions decode(ByteSource source) {
        if (source.remaining() == 0) {
            return NONE;
        }
        var sets = new ArrayList<IntentSet>();
        for (int left = source.count(1); left > 0; left--) {
            sets.add(IntentSet.decode(source));
        }
        return new LargeTransactions(sets, numbers(source));
    }

    static List<Long> numbers(ByteSource source) {
        var numbers = new ArrayList<Long>();
        for (int left = source.count(1); left > 0; left--) {
            numbers.add(source.varint());
        }
        return numbers;
    }
}
