package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.txn.store.CommitCommands;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.sql.txn.store.ReplicatedStore.Effects;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.Intent;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.tuning.Thresholds;
import dev.mainstay.support.BackgroundPacer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Replicates the writes and expectations of one large transaction ahead of its commit, as intents.
/// `statemachine/DESIGN.md` says what becomes of them. Runs on the session's thread.
final class IntentStaging {
    /// The most writes, and the most expectations, that are committed without intents. Each costs
    /// every member some microseconds in which it applies nothing else.
    private static final int DIRECT_KEYS_MAX = Thresholds.of(5_000, 3);

    private static final long DIRECT_BYTES_MAX = Thresholds.of(2 << 20, 400);

    /// The most bytes of old rows that are replaced without intents, as far as a sample shows.
    private static final long DIRECT_DISPLACED_BYTES_MAX = 8 << 20;

    private static final int SAMPLE_STRIDE = 16;
    private static final int PART_KEYS_MAX = 4_000;
    private static final long PART_BYTES = Thresholds.of(512 << 10, 400);

    /// The most bytes of catalog keys that wait for the commit itself.
    private static final long KEPT_BYTES_MAX = Thresholds.of(128 << 10, 1 << 10);

    private static final long OVERHEAD = 16;

    private final ReplicatedStore store;
    private final long txn;
    private final List<Write> keptWrites = new ArrayList<>();
    private final List<Expect> keptExpects = new ArrayList<>();
    private final List<Intent> pending = new ArrayList<>();
    private long keptBytes;
    private long pendingBytes;
    private long sentBytes;
    private int partKeys = BackgroundPacer.rowsPerCommand(PART_KEYS_MAX);
    private int parts;

    IntentStaging(ReplicatedStore store) {
        this.store = store;
        txn = store.newId();
    }

    /// Returns whether the effects are too much for one log entry to apply.
    ///
    /// @param canBeParted whether the effects may travel in `Stage` commands
    static boolean isNeeded(Effects effects, boolean canBeParted, ReplicatedStore store) {
        var writes = effects.writes();
        if (effects.spilled() != null
                || Math.max(writes.size(), effects.expects().size()) > DIRECT_KEYS_MAX) {
            return true;
        }
        long bytes = 0;
        for (var write : writes) {
            bytes += bytes(write.key(), write);
        }
        for (var expect : effects.expects()) {
            bytes += bytes(expect.key(), null);
        }
        long displaced = 0;
        for (int i = SAMPLE_STRIDE;
                i < writes.size() && displaced <= DIRECT_DISPLACED_BYTES_MAX;
                i += SAMPLE_STRIDE) {
            var old = store.record(writes.get(i).key().bytes());
            displaced += old == null ? 0 : (long) SAMPLE_STRIDE * old.length;
        }
        return bytes > (canBeParted ? DIRECT_BYTES_MAX : CommitCommands.PART_BYTES / 2)
                || displaced > DIRECT_DISPLACED_BYTES_MAX;
    }

    /// Stages the effects, and returns the small effects that commit them. Returns null if an
    /// expectation has failed.
    @Nullable Effects stage(Effects effects) {
        var listed = listed(effects);
        var spilled = effects.spilled();
        if (spilled != null) {
            for (var one : spilled) {
                while (!listed.isEmpty() && listed.firstKey().compareTo(one.key()) < 0) {
                    if (!add(listed.pollFirstEntry().getValue())) {
                        return null;
                    }
                }
                if (!add(new Intent(one.key(), one.write(), one.expect()))) {
                    return null;
                }
            }
        }
        if (!listed.values().stream().allMatch(this::add) || !sendPending()) {
            return null;
        }
        var staged = parts == 0 ? null : new ReplicatedStore.StagedIntents(txn, parts);
        return effects.staged(keptWrites, keptExpects, staged);
    }

    /// Deletes the intents unless they were committed. Does not wait.
    void discard() {
        store.discardIntents(txn);
    }

    private static NavigableMap<Key, Intent> listed(Effects effects) {
        var listed = new TreeMap<Key, Intent>();
        for (var write : effects.writes()) {
            listed.put(write.key(), new Intent(write.key(), write, null));
        }
        for (var expect : effects.expects()) {
            listed.merge(
                    expect.key(),
                    new Intent(expect.key(), null, expect),
                    (written, _) -> new Intent(expect.key(), written.write(), expect));
        }
        return listed;
    }

    /// Returns false if an expectation has failed.
    private boolean add(Intent intent) {
        Interrupts.check();
        long bytes = bytes(intent.key(), intent.write());
        if (isKept(intent.key(), bytes)) {
            keptBytes += bytes;
            Optional.ofNullable(intent.write()).ifPresent(keptWrites::add);
            Optional.ofNullable(intent.expect()).ifPresent(keptExpects::add);
            return true;
        }
        long partBytes = Math.max(PART_BYTES, Thresholds.leastBatchBytes(sentBytes));
        if ((pending.size() >= partKeys || pendingBytes + bytes > partBytes) && !sendPending()) {
            return false;
        }
        pending.add(intent);
        pendingBytes += bytes;
        return true;
    }

    /// Returns whether a key travels with the commit itself. The feed shows only such keys, and
    /// NOTIFY needs the feed. Two transactions with intents for one key could not both commit, and
    /// many transactions write the catalog's epoch.
    private boolean isKept(Key key, long bytes) {
        if (!Keyspace.isSql(key.bytes())) {
            return true;
        }
        if (key.bytes()[0] != Keyspace.CATALOG) {
            return false;
        }
        return switch (key.bytes()[1]) {
            case CatalogPrefix.EPOCH, CatalogPrefix.NOTIFICATIONS, CatalogPrefix.RECEIPT -> true;
            case CatalogPrefix.CHANGE_LOG,
                    CatalogPrefix.IDEMPOTENCY_KEY,
                    CatalogPrefix.COMMIT_SIZE,
                    CatalogPrefix.RUNNING_TRANSACTION ->
                    true;
            case CatalogPrefix.MOVED_ROW -> false;
            default -> keptBytes + bytes <= KEPT_BYTES_MAX;
        };
    }

    /// Returns false if an expectation has failed.
    private boolean sendPending() {
        while (!pending.isEmpty()) {
            var part = pending.subList(0, Math.min(pending.size(), partKeys));
            switch (store.stageIntents(txn, parts, part, pendingBytes)) {
                case Verdict.Done _ -> {
                    parts++;
                    part.clear();
                    partKeys =
                            BackgroundPacer.rowsPerCommand(
                                    Math.min(PART_KEYS_MAX, partKeys + partKeys / 8 + 1));
                }
                case Verdict.Failed(var failure, _)
                        when failure == Verdict.Failure.REQUEST_TOO_LARGE ->
                        partKeys = Math.max(1, part.size() / 4);
                default -> {
                    return false;
                }
            }
        }
        sentBytes += pendingBytes;
        pendingBytes = 0;
        return true;
    }

    private static long bytes(Key key, @Nullable Write write) {
        return OVERHEAD + key.length() + (write instanceof Write.Put put ? put.value().length : 0);
    }
}
