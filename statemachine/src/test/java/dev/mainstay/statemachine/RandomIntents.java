package dev.mainstay.statemachine;

import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.Command.Commit;
import dev.mainstay.statemachine.command.Command.CommitIntents;
import dev.mainstay.statemachine.command.Command.DiscardIntents;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.FoldIntents;
import dev.mainstay.statemachine.command.Command.Intent;
import dev.mainstay.statemachine.command.Command.StageIntents;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Random commands of large transactions, and small commits on the same few SQL keys. They look at
/// the model, so that most of them fit the state and some do not.
final class RandomIntents {
    /// In ascending order, with the zeros that `ended_key` must escape.
    static final List<Key> KEYS =
            Stream.of(
                            "cE", "cra", "t", "t\0", "t\0\0", "t\0a", "ta", "ta\0", "taa", "tb",
                            "tc", "td")
                    .map(text -> Key.wrap(TestGroup.bytes(text)))
                    .toList();

    private final Model model;
    private final Choices choices;
    private final boolean isCrowded;

    /// @param isCrowded whether many small transactions should be open at a time
    RandomIntents(Model model, Choices choices, boolean isCrowded) {
        this.isCrowded = isCrowded;
        this.model = model;
        this.choices = choices;
    }

    Command next(TxnId id, long since) {
        var open = List.copyOf(model.large.staged.keySet());
        int kind = choices.upTo(12);
        long txn =
                open.isEmpty() || choices.upTo(kind < 4 ? 3 : 20) == 0
                        ? choices.upTo(8)
                        : open.get(choices.upTo(open.size()));
        if (isCrowded && kind < 3) {
            txn = choices.upTo(40);
        }
        int parts = choices.upTo(20) == 1 ? choices.upTo(3) : model.large.parts(txn);
        return switch (kind) {
            case 0, 1, 2, 3 -> new StageIntents(id, since, txn, parts, intents(txn));
            case 4, 5, 6 -> {
                long term = choices.upTo(2) * (TestGroup.TERM - choices.upTo(4) / 3);
                yield new CommitIntents(commit(id, since, term, parts, choices.upTo(2)), txn);
            }
            case 7, 8 -> {
                var committed = model.large.committed();
                int which = choices.upTo(committed.size() + 1);
                long folded = which < committed.size() ? committed.get(which) : txn;
                yield new FoldIntents(id, since, folded, choices.upTo(7));
            }
            default ->
                    choices.upTo(12) == 1
                            ? new DiscardIntents(id, since, txn)
                            : commit(id, since, 0, 0, 1 + choices.upTo(2));
        };
    }

    private List<Intent> intents(long txn) {
        var earlier = model.large.intents(txn);
        int at =
                earlier.isEmpty()
                        ? choices.upTo(isCrowded ? 12 : 6)
                        : KEYS.indexOf(earlier.getLast().key()) + 1;
        at = Math.min(at, KEYS.size() - 1);
        var intents = new ArrayList<Intent>();
        for (int left = 1 + choices.upTo(isCrowded ? 2 : 4); left > 0 && at < KEYS.size(); left--) {
            var key = KEYS.get(at);
            var write = choices.upTo(5) == 4 ? null : write(key);
            intents.add(new Intent(key, write, choices.upTo(3) == 2 ? expect(key) : null));
            at += 1 + choices.upTo(2);
        }
        return intents;
    }

    private Commit commit(TxnId id, long since, long term, int parts, int writes) {
        return new Commit(
                id,
                since,
                Math.max(0, model.revision() - choices.upTo(8)),
                term,
                parts,
                Stream.generate(() -> write(key())).limit(writes).toList(),
                Stream.generate(() -> expect(key())).limit(choices.upTo(2)).toList(),
                Stream.generate(() -> new KeyRange(key(), choices.upTo(6) == 1 ? null : key()))
                        .limit(Math.max(0, choices.upTo(6) - 2))
                        .toList());
    }

    private Write write(Key key) {
        return choices.upTo(3) == 1
                ? new Write.Delete(key)
                : new Write.Put(key, new byte[] {(byte) choices.upTo(100)});
    }

    private Expect expect(Key key) {
        var now = model.now.get(key);
        if (choices.upTo(12) == 1) {
            return new Expect.AtRevision(key, model.revision());
        }
        if (now == null) {
            return new Expect.Absent(key);
        }
        return choices.upTo(2) == 0
                ? new Expect.Present(key)
                : new Expect.AtRevision(key, now.modRevision());
    }

    private Key key() {
        return KEYS.get(choices.upTo(KEYS.size()));
    }
}
