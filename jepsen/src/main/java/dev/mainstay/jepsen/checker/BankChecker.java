package dev.mainstay.jepsen.checker;

import dev.mainstay.jepsen.checker.BankLedger.Transfer;
import dev.mainstay.jepsen.history.Event;
import dev.mainstay.jepsen.history.Op;
import dev.mainstay.jepsen.history.RunHistory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Checks that every read on every node sees each bank transfer either completely or not at all.
///
/// Calls: `transfer` of `[id, from, to, amount, version of from, version of to]`, `read` of
/// `[[balance, …], [version, …]]`, and at the end `ledger` of `[transfer, …]` from each node. A
/// `strict` read must show everything that any client saw before it began. Other reads may be
/// stale, but one client's reads never go back in time.
public final class BankChecker implements Checker {

    private final int accounts;
    private final long opening;

    /// @param opening the initial balance of each account
    public BankChecker(int accounts, long opening) {
        this.accounts = accounts;
        this.opening = opening;
    }

    @Override
    public String name() {
        return "bank";
    }

    @Override
    public CheckerVerdict check(RunHistory history) {
        var findings = new Findings(name());
        var transfers = new HashMap<Long, Op>();
        List<Op> reads = new ArrayList<>();
        List<Op> ledgers = new ArrayList<>();
        for (var op : history.ops()) {
            switch (op.function()) {
                case "transfer" -> transfers.put(EventValues.number(op.value(), 0), op);
                case "read" -> reads.add(op);
                case "ledger" -> ledgers.add(op);
                default -> {}
            }
        }
        reads.removeIf(read -> !read.isOk());
        ledgers.removeIf(ledger -> !ledger.isOk());
        findings.count("transfers", transfers.size());
        findings.count("reads", reads.size());
        judgeTotals(reads, findings);
        new Order(accounts, findings).judge(history);
        if (!ledgers.isEmpty()) {
            judgeStates(reads, ledger(ledgers, transfers, findings), findings);
        }
        return findings.verdict();
    }

    private void judgeTotals(List<Op> reads, Findings findings) {
        for (var read : reads) {
            var total = Arrays.stream(numbers(read.value(), 0)).sum();
            if (total != accounts * opening) {
                findings.add(
                        "wrong-total",
                        "%d in all, not %d".formatted(total, accounts * opening),
                        read);
            }
        }
    }

    private void judgeStates(List<Op> reads, Iterable<Transfer> ledger, Findings findings) {
        var books = new BankLedger(ledger, accounts, opening, findings);
        for (var read : reads) {
            var objection = books.objection(numbers(read.value(), 0), numbers(read.value(), 1));
            if (!objection.isEmpty()) {
                findings.add("torn-read", objection, read);
            }
        }
    }

    /// Checks each node's final ledger against the clients' results, and returns the union of the
    /// ledgers.
    private static Iterable<Transfer> ledger(
            List<Op> ledgers, Map<Long, Op> transfers, Findings findings) {
        Map<Long, Transfer> all = new TreeMap<>();
        for (var ledger : ledgers) {
            Map<Long, Transfer> here = new HashMap<>();
            for (var row : EventValues.list(ledger.value())) {
                var transfer = Transfer.of(row);
                if (here.put(transfer.id(), transfer) != null) {
                    findings.add(
                            "duplicate", "transfer %d is there twice".formatted(transfer.id()));
                }
                var other = all.putIfAbsent(transfer.id(), transfer);
                if (other != null && !other.equals(transfer)) {
                    findings.add("diverged", "%s and %s".formatted(other, transfer), ledger);
                }
                judgeRow(transfer, transfers.get(transfer.id()), ledger, findings);
            }
            for (var transfer : transfers.entrySet()) {
                if (transfer.getValue().isOk() && !here.containsKey(transfer.getKey())) {
                    findings.add(
                            "lost-write",
                            "transfer %d was acknowledged, and %s does not have it"
                                    .formatted(transfer.getKey(), ledger.about().node()),
                            transfer.getValue());
                }
            }
        }
        findings.count("in the ledger", all.size());
        return all.values();
    }

    private static void judgeRow(Transfer row, @Nullable Op call, Op ledger, Findings findings) {
        if (call == null) {
            findings.add("phantom", "nobody asked for " + row, ledger);
        } else if (call.type() == Event.Type.FAIL) {
            findings.add("phantom", "certainly failed, and is there: " + row, call);
        } else if (call.isOk() && !Transfer.of(call.value()).equals(row)) {
            findings.add("diverged", "acknowledged otherwise: " + row, call);
        }
    }

    private static long[] numbers(@Nullable Object tree, int place) {
        return EventValues.list(tree, place).stream().mapToLong(EventValues::number).toArray();
    }

    /// Checks that versions never go back: across all clients for strict reads and writes, and
    /// within each client for all reads.
    private static final class Order {

        private final Findings findings;
        // The highest version of each account that any client has seen.
        private final long[] floor;
        // By process, the floor when its open call began (`begun`) and its last read (`seen`).
        private final Map<Long, long[]> begun = new HashMap<>();
        private final Map<Long, long[]> seen = new HashMap<>();

        Order(int accounts, Findings findings) {
            this.findings = findings;
            this.floor = new long[accounts];
        }

        void judge(RunHistory history) {
            for (var event : history.events()) {
                if (event.process() == Event.NEMESIS) {
                    continue;
                }
                if (!event.isCompletion()) {
                    begun.put(event.process(), floor.clone());
                } else if (event.type() == Event.Type.OK) {
                    end(event);
                }
            }
        }

        private void end(Event event) {
            var before = begun.getOrDefault(event.process(), new long[floor.length]);
            switch (event.function()) {
                case "transfer" -> {
                    var transfer = Transfer.of(event.value());
                    write(transfer.from(), transfer.fromVersion(), before, event);
                    write(transfer.to(), transfer.toVersion(), before, event);
                }
                case "read" -> read(numbers(event.value(), 1), before, event);
                default -> {}
            }
        }

        private void write(int account, long version, long[] before, Event event) {
            if (version <= before[account]) {
                findings.add(
                        "stale-write",
                        "made version %d of account %d, of which somebody had seen %d"
                                .formatted(version, account, before[account]),
                        List.of(event.index()));
            }
            floor[account] = Math.max(floor[account], version);
        }

        private void read(long[] versions, long[] before, Event event) {
            if (event.about().mode().equals("strict")) {
                compare("stale-read", "anybody", before, versions, event);
            }
            var last = seen.put(event.process(), versions);
            if (last != null) {
                compare("went-back", "this client", last, versions, event);
            }
            for (var account = 0; account < floor.length; account++) {
                floor[account] = Math.max(floor[account], versions[account]);
            }
        }

        private void compare(String name, String who, long[] least, long[] now, Event event) {
            for (var account = 0; account < least.length; account++) {
                if (now[account] < least[account]) {
                    findings.add(
                            name,
                            "version %d of account %d was read, after %s had seen %d"
                                    .formatted(now[account], account, who, least[account]),
                            List.of(event.index()));
                    return;
                }
            }
        }
    }
}
