package dev.mainstay.statemachine;

import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.Command.CommitIntents;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.FoldIntents;
import dev.mainstay.statemachine.command.Command.Intent;
import dev.mainstay.statemachine.command.Command.StageIntents;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.statemachine.command.Verdict.Failure;
import dev.mainstay.statemachine.mvcc.ChangeRows.KeyChange;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The [Model]'s large transactions. A commit writes all intents at once, and folding only counts.
final class ModelIntents {
    private final Model model;

    /// The parts of the uncommitted transactions.
    final TreeMap<Long, List<List<Intent>>> staged = new TreeMap<>();

    /// What the intents of each large commit did, by revision.
    final TreeMap<Long, List<KeyChange>> changes = new TreeMap<>();

    private final List<Unfolded> unfolded = new ArrayList<>();

    /// How many commits have followed another large commit of their entry.
    int commitsAfterOthers;

    private final List<Long> stagedInEntry = new ArrayList<>();
    private final List<Key> committedInEntry = new ArrayList<>();

    private record Unfolded(long txn, long revision, int keys) {}

    ModelIntents(Model model) {
        this.model = model;
    }

    /// Returns whether a command is executed at the end of its entry.
    static boolean isLast(Command command) {
        return command instanceof StageIntents
                || command instanceof CommitIntents
                || command instanceof FoldIntents;
    }

    /// Returns whether a command must wait for the next entry, from format 5 on.
    boolean dependsOnEntry(Command command) {
        return switch (command) {
            case StageIntents part -> stagedInEntry.contains(part.txn());
            case CommitIntents last ->
                    stagedInEntry.contains(last.txn())
                            || committedInEntry.stream()
                                    .anyMatch(key -> touches(last.commit(), key));
            default -> false;
        };
    }

    private static boolean touches(Command.Commit commit, Key key) {
        return commit.writes().stream().map(Write::key).anyMatch(key::equals)
                || commit.expects().stream().map(Expect::key).anyMatch(key::equals)
                || commit.ranges().stream().anyMatch(range -> range.contains(key));
    }

    void endEntry() {
        stagedInEntry.clear();
        committedInEntry.clear();
    }

    List<Intent> intents(long txn) {
        return staged.getOrDefault(txn, List.of()).stream().flatMap(List::stream).toList();
    }

    int parts(long txn) {
        return staged.getOrDefault(txn, List.of()).size();
    }

    int sets() {
        return staged.size() + unfolded.size();
    }

    Verdict stage(StageIntents part) {
        long txn = part.txn();
        if (parts(txn) != part.part() || unfolded.stream().anyMatch(one -> one.txn == txn)) {
            return model.failed(Failure.PARTS_MISSING);
        }
        var first = part.intents().getFirst().key();
        if (intents(txn).stream().anyMatch(intent -> intent.key().compareTo(first) >= 0)) {
            return model.failed(Failure.DUPLICATE_KEY);
        }
        var conflict =
                model.check(
                        part.intents().stream()
                                .map(Intent::expect)
                                .filter(Objects::nonNull)
                                .toList());
        if (conflict != null) {
            staged.remove(txn);
            return conflict;
        }
        staged.computeIfAbsent(txn, _ -> new ArrayList<>()).add(part.intents());
        stagedInEntry.add(txn);
        return model.done();
    }

    Verdict commit(CommitIntents command, long term) {
        var commit = command.commit();
        if (commit.lockTerm() != 0 && commit.lockTerm() != term) {
            return model.failed(Failure.WRONG_TERM);
        }
        if (commit.parts() == 0 || parts(command.txn()) != commit.parts()) {
            return model.failed(Failure.PARTS_MISSING);
        }
        var writes =
                intents(command.txn()).stream()
                        .map(Intent::write)
                        .filter(Objects::nonNull)
                        .toList();
        staged.remove(command.txn());
        var keys = writes.stream().map(Write::key).toList();
        if (commit.writes().stream().anyMatch(write -> keys.contains(write.key()))) {
            return model.failed(Failure.DUPLICATE_KEY);
        }
        var refusal = model.validate(commit);
        if (refusal != null) {
            return refusal;
        }
        model.lsn += Math.min(commit.parts(), 16) * (256L << 10);
        var done = new ArrayList<KeyChange>();
        for (var write : writes) {
            var old = model.now.get(write.key());
            boolean isPut = write instanceof Write.Put;
            done.add(new KeyChange(write.key(), isPut, old == null ? 0 : old.modRevision()));
            changed(write.key(), !isPut);
            abort(write.key(), intent -> intent.write() != null);
        }
        commitsAfterOthers += committedInEntry.isEmpty() ? 0 : 1;
        committedInEntry.addAll(keys);
        model.write(writes);
        // The feed does not show intents.
        model.changes.clear();
        model.write(commit.writes());
        changes.put(model.revision() + 1, done);
        unfolded.add(new Unfolded(command.txn(), model.revision() + 1, writes.size()));
        return model.nextRevision(true);
    }

    /// Aborts the transactions whose expectations a change breaks.
    void changed(Key key, boolean isDeletion) {
        abort(
                key,
                intent ->
                        intent.expect() != null
                                && (isDeletion || !(intent.expect() instanceof Expect.Present)));
    }

    private void abort(Key key, Predicate<Intent> isBroken) {
        staged.values()
                .removeIf(parts ->
                        parts.stream()
                                .flatMap(List::stream)
                                .anyMatch(one -> one.key().equals(key) && isBroken.test(one)));
    }

    @Nullable Verdict check(List<KeyRange> ranges, long readAt) {
        for (var large : changes.tailMap(readAt, false).entrySet()) {
            for (var change : large.getValue()) {
                if (ranges.stream().anyMatch(range -> range.contains(change.key()))) {
                    return new Verdict.Conflict(change.key(), large.getKey());
                }
            }
        }
        return null;
    }

    List<Long> committed() {
        return unfolded.stream().map(Unfolded::txn).toList();
    }

    Verdict fold(long txn, int keys) {
        unfolded.removeIf(one -> one.txn == txn && one.keys <= keys);
        unfolded.replaceAll(
                one -> one.txn == txn ? new Unfolded(txn, one.revision, one.keys - keys) : one);
        return model.done();
    }

    Verdict discard(long txn) {
        staged.remove(txn);
        return model.done();
    }

    /// Returns the revision up to which all is folded.
    long foldedUntil() {
        return unfolded.isEmpty() ? model.revision() : unfolded.getFirst().revision - 1;
    }
}
