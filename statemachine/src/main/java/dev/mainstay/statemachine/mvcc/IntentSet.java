package dev.mainstay.statemachine.mvcc;

import java.util.List;

/// The intents of one large transaction, from its first staged part until the last intent is
/// folded. The intents themselves are [IntentRows].
///
/// @param txn the number under which the intents are stored
/// @param parts how many parts were staged
/// @param revision the revision at which the transaction committed, or 0 before its commit
/// @param from no intent has a lower key; folding raises this bound
/// @param to all intents have lower keys
/// @param sum the sum of the hashes of the rows that write, which is part of the digest
/// @param victims the uncommitted transactions that this transaction's commit will abort
public record IntentSet(
        long txn, int parts, long revision, Key from, Key to, long sum, List<Long> victims) {

    public IntentSet {
        victims = List.copyOf(victims);
    }

    public static IntentSet empty(long txn, Key first) {
        return new IntentSet(txn, 0, 0, first, first, 0, List.of());
    }

    public boolean isCommitted() {
        return revision != 0;
    }

    /// Returns whether the set may have an intent for the key.
    public boolean spans(Key key) {
        return from.compareTo(key) <= 0 && key.compareTo(to) < 0;
    }

    /// Returns the part of `range` in which the set may have intents.
    public KeyRange within(KeyRange range) {
        var end = range.to();
        return new KeyRange(
                from.compareTo(range.from()) > 0 ? from : range.from(),
                end == null || to.compareTo(end) < 0 ? to : end);
    }

    public IntentSet withPart(Key last) {
        assert !isCommitted() && last.compareTo(to) >= 0 : this + " gets a part up to " + last;
        return new IntentSet(txn, parts + 1, revision, from, last.successor(), sum, victims);
    }

    public IntentSet committedAt(long at) {
        assert !isCommitted() && at > 0 : this + " commits at " + at;
        return new IntentSet(txn, parts, at, from, to, sum, List.of());
    }

    public IntentSet foldedBelow(Key next) {
        assert isCommitted() && spans(next) : this + " is folded up to " + next;
        return new IntentSet(txn, parts, revision, next, to, sum, victims);
    }

    public IntentSet withSum(long newSum) {
        return new IntentSet(txn, parts, revision, from, to, newSum, victims);
    }

    public IntentSet withVictims(List<Long> newVictims) {
        return new IntentSet(txn, parts, revision, from, to, sum, newVictims);
    }

    void encode(ByteSink sink) {
        sink.varint(txn).int32(parts).varint(revision).blob(from.bytes()).blob(to.bytes());
        sink.int64(sum).varint(victims.size());
        victims.forEach(sink::varint);
    }

    static IntentSet decode(ByteSource source) {
        return new IntentSet(
                source.varint(),
                source.int32(),
                source.varint(),
                Key.wrap(source.blob()),
                Key.wrap(source.blob()),
                source.int64(),
                LargeTransactions.numbers(source));
    }
}
