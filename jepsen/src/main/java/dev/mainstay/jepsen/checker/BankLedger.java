package dev.mainstay.jepsen.checker;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Every state that each account ever had, reconstructed from the ledger. Immutable.
///
/// Each transfer increments the versions of its two accounts, so a read that shows versions can be
/// checked against exactly one state.
final class BankLedger {

    /// A row of the ledger, which is also a transfer's value in the history.
    record Transfer(long id, int from, int to, long amount, long fromVersion, long toVersion) {

        static Transfer of(@Nullable Object tree) {
            return new Transfer(
                    EventValues.number(tree, 0),
                    (int) EventValues.number(tree, 1),
                    (int) EventValues.number(tree, 2),
                    EventValues.number(tree, 3),
                    EventValues.number(tree, 4),
                    EventValues.number(tree, 5));
        }

        private long versionOf(int account) {
            return account == from ? fromVersion : toVersion;
        }
    }

    /// An account between two transfers.
    ///
    /// @param others the version of each account that this account's transfers so far have produced
    private record State(long balance, long[] others) {}

    private final List<List<State>> accounts = new ArrayList<>();

    /// @param ledger the transfers, without duplicates
    /// @param opening the initial balance of each account
    BankLedger(Iterable<Transfer> ledger, int size, long opening, Findings findings) {
        for (var account = 0; account < size; account++) {
            Map<Long, Transfer> byVersion = new TreeMap<>();
            for (var transfer : ledger) {
                if (transfer.from() != account && transfer.to() != account) {
                    continue;
                }
                var other = byVersion.put(transfer.versionOf(account), transfer);
                if (other != null) {
                    findings.add(
                            "lost-update",
                            "transfers %d and %d both made version %d of account %d"
                                    .formatted(
                                            other.id(),
                                            transfer.id(),
                                            transfer.versionOf(account),
                                            account));
                }
            }
            accounts.add(states(account, size, opening, byVersion, findings));
        }
    }

    private static List<State> states(
            int account, int size, long opening, Map<Long, Transfer> byVersion, Findings findings) {
        List<State> states = new ArrayList<>();
        states.add(new State(opening, new long[size]));
        for (var step : byVersion.entrySet()) {
            if (step.getKey() != states.size()) {
                findings.add(
                        "torn-transfer",
                        "version %d of account %d was made by a transfer that is not in the ledger"
                                .formatted(states.size(), account));
                return states;
            }
            var transfer = step.getValue();
            var before = states.getLast();
            var others = before.others().clone();
            others[transfer.from()] = Math.max(others[transfer.from()], transfer.fromVersion());
            others[transfer.to()] = Math.max(others[transfer.to()], transfer.toVersion());
            var amount = transfer.from() == account ? -transfer.amount() : transfer.amount();
            states.add(new State(before.balance() + amount, others));
        }
        return states;
    }

    /// Explains why these balances never existed together, or returns the empty string if they did.
    String objection(long[] balances, long[] versions) {
        for (var account = 0; account < versions.length; account++) {
            var states = accounts.get(account);
            var version = versions[account];
            if (version >= states.size()) {
                return "nobody made version %d of account %d".formatted(version, account);
            }
            var state = states.get((int) version);
            if (state.balance() != balances[account]) {
                return "account %d had %d at version %d, not %d"
                        .formatted(account, state.balance(), version, balances[account]);
            }
            for (var other = 0; other < versions.length; other++) {
                if (state.others()[other] > versions[other]) {
                    return ("version %d of account %d came with version %d of account %d, and only"
                                    + " %d of that was seen")
                            .formatted(
                                    version,
                                    account,
                                    state.others()[other],
                                    other,
                                    versions[other]);
                }
            }
        }
        return "";
    }
}
