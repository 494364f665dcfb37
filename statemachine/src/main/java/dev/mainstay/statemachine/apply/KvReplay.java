package dev.mainstay.statemachine.apply;

import dev.mainstay.statemachine.command.Command.KvTxn;
import dev.mainstay.statemachine.command.KvAnswer;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.statemachine.feed.CompactedException;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.statemachine.mvcc.ReadView.Visitor;
import dev.mainstay.statemachine.mvcc.Version;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Recomputes the answers of an already applied KV transaction, by running it again on the revision
/// that it saw. Writes nothing to the store, and runs on any thread.
public final class KvReplay implements KvSpace {

    private final ReadView view;
    private final long base;

    /// The transaction's writes so far. An empty array marks a deletion.
    private final TreeMap<Key, Version[]> written = new TreeMap<>();

    private KvReplay(ReadView view, long base) {
        this.view = view;
        this.base = base;
    }

    /// Returns one answer per operation of the branch that `verdict` names, or none if the
    /// transaction failed.
    ///
    /// @throws CompactedException if the revision that the transaction saw is below the KV floor
    public static List<KvAnswer> answers(ReadView view, KvTxn txn, Verdict verdict)
            throws CompactedException, AnswerTooLargeException, OtherTransactionException {
        return switch (verdict) {
            case Verdict.Committed committed ->
                    answers(view, txn, committed.revision() - 1, committed.branch());
            case Verdict.Done done -> answers(view, txn, done.revision(), done.branch());
            case Verdict.Conflict _,
                    Verdict.Failed _,
                    Verdict.Voided _,
                    Verdict.Expired _,
                    Verdict.Postponed _,
                    Verdict.Started _ ->
                    List.of();
        };
    }

    private static List<KvAnswer> answers(ReadView view, KvTxn txn, long base, boolean branch)
            throws CompactedException, AnswerTooLargeException, OtherTransactionException {
        if (base < view.kvFloor()) {
            throw new CompactedException(view.kvFloor());
        }
        var program = new KvProgram(new KvReplay(view, base));
        var path = program.choose(txn);
        if (path.succeeded() != branch) {
            throw new OtherTransactionException(txn.id());
        }
        if (program.check(path) != null) {
            // The check passed originally, so a revision that the transaction reads has been
            // compacted since.
            throw new CompactedException(view.kvFloor());
        }
        var budget = AnswerBudget.ofCall();
        var answers = program.run(path, budget);
        if (budget.isExceeded()) {
            throw new AnswerTooLargeException();
        }
        return answers;
    }

    @Override
    public long revision() {
        return base;
    }

    @Override
    public long kvFloor() {
        return view.kvFloor();
    }

    @Override
    public @Nullable Version get(Key key) {
        var own = written.get(key);
        if (own != null) {
            return own.length == 0 ? null : own[0];
        }
        return view.get(key, base);
    }

    @Override
    public void scan(KeyRange range, Visitor visitor) {
        var own = new TreeMap<Key, Version[]>();
        written.tailMap(range.from())
                .forEach((key, versions) -> {
                    if (range.contains(key)) {
                        own.put(key, versions);
                    }
                });
        var overlay = new Overlay<>(own, KvReplay::only, visitor);
        scanAt(range, base, overlay);
        overlay.finish();
    }

    private static @Nullable Version only(Version[] versions) {
        return versions.length == 0 ? null : versions[0];
    }

    @Override
    public void scanAt(KeyRange range, long revision, Visitor visitor) {
        view.scan(range, revision, false, visitor);
    }

    /// Returns true, because the lease existed when the transaction was applied.
    @Override
    public boolean hasLease(long id) {
        return true;
    }

    @Override
    public void put(Key key, byte[] value, long lease) {
        var old = get(key);
        long next = base + 1;
        var version =
                old == null
                        ? new Version(next, next, 1, lease, value)
                        : new Version(next, old.createRevision(), old.version() + 1, lease, value);
        written.put(key, new Version[] {version});
    }

    @Override
    public void delete(Key key) {
        written.put(key, new Version[0]);
    }
}
