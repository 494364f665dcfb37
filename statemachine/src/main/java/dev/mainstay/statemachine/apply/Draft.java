package dev.mainstay.statemachine.apply;

import dev.mainstay.statemachine.command.Command.Stage;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.statemachine.feed.Change;
import dev.mainstay.statemachine.feed.RevisionChanges;
import dev.mainstay.statemachine.mvcc.ChangeRows;
import dev.mainstay.statemachine.mvcc.ChangeRows.KeyChange;
import dev.mainstay.statemachine.mvcc.Forks;
import dev.mainstay.statemachine.mvcc.Hash64;
import dev.mainstay.statemachine.mvcc.IntentSet;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.mvcc.MetaRows;
import dev.mainstay.statemachine.mvcc.Position;
import dev.mainstay.statemachine.mvcc.ReadView.Visitor;
import dev.mainstay.statemachine.mvcc.StateMetadata;
import dev.mainstay.statemachine.mvcc.StateReader;
import dev.mainstay.statemachine.mvcc.Version;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import dev.mainstay.statemachine.storage.ByteBatch;
import dev.mainstay.statemachine.storage.ColumnFamily;
import dev.mainstay.statemachine.storage.SortedRows;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The state as the entry being applied sees it: the stored state, overlaid with the writes of the
/// entry's commands so far. A draft becomes one batch, or is discarded. Apply thread only.
final class Draft implements KvSpace {

    /// Changes are kept for at least this many megabytes of LSN, to validate the ranges that
    /// commits have read.
    static final long RECENT_MEGABYTES = 64;

    /// A fork skips so many incarnations, whose transaction ids the lost history may have given
    /// out.
    private static final int LOST_INCARNATIONS = 256;

    private static final byte[] NOTHING = {};

    private final StateReader stored;
    private final ByteBatch batch;
    private final StateMetadata before;
    private final KeyDrafts keys;
    private final LeaseDrafts leases;
    private final IntentDrafts intents;
    private final TreeMap<String, byte[]> settings = new TreeMap<>();
    private final TreeMap<Long, Long> megabytes = new TreeMap<>();
    private final ChangeRows.Writer rows;
    private final List<RevisionChanges> revised = new ArrayList<>();
    private List<Change> changes = new ArrayList<>();
    private final EntryBudget budget = new EntryBudget();
    private final long micros;

    private boolean changesDefinitions;
    private boolean isOnlyCommand;

    /// The revision of the entry's last transaction with intents, or 0.
    private long intentsRevision;

    private long revision;
    private long lsn;

    /// The LSN before the current command.
    private long begunAt;

    private long historyFloor;
    private long kvFloor;
    private long outcomeFloor;
    private long incarnation;
    private long recentBound;
    private long othersSum;
    private long verdictSum;

    Draft(
            StateReader stored,
            VersionCache versions,
            IntentDrafts intents,
            StateMetadata before,
            long leaderMicros,
            ByteBatch batch) {
        this.intents = intents;
        this.stored = stored;
        this.batch = batch;
        this.before = before;
        var position = before.position();
        micros = Math.max(leaderMicros, position.micros() + 1);
        keys = new KeyDrafts(stored, versions, position.revision());
        leases = new LeaseDrafts(stored);
        rows = new ChangeRows.Writer(micros, batch);
        revision = position.revision();
        lsn = position.lsn();
        historyFloor = before.floors().history();
        kvFloor = before.floors().kv();
        outcomeFloor = before.floors().outcome();
        incarnation = before.incarnation();
        recentBound = before.recentBound();
        othersSum = before.sums().others();
        verdictSum = before.sums().verdicts();
    }

    @Override
    public long revision() {
        return revision;
    }

    @Override
    public long kvFloor() {
        return kvFloor;
    }

    long outcomeFloor() {
        return outcomeFloor;
    }

    long recentBound() {
        return recentBound;
    }

    List<RevisionChanges> revised() {
        return revised;
    }

    /// Returns whether the [EntryBudget] has room for a command that overwrites or deletes this
    /// many bytes.
    boolean hasRoom(long displacedBytes) {
        return budget.hasRoomFor(displacedBytes);
    }

    @Override
    public @Nullable Version get(Key key) {
        return keys.get(key);
    }

    /// Like [#get], for a key that will not be read again soon.
    @Nullable Version getOnce(Key key) {
        return keys.getOnce(key);
    }

    IntentDrafts intents() {
        return intents;
    }

    /// Makes the intents part of the current transaction.
    void commitIntents(IntentSet set) {
        intentsRevision = revision + 1;
        intents.commit(set, intentsRevision);
        changesDefinitions = true;
    }

    boolean commitsIntents() {
        return intentsRevision != 0;
    }

    @Override
    public void scan(KeyRange range, Visitor visitor) {
        keys.scan(range, KeyDrafts.NOW, visitor);
    }

    @Override
    public void scanAt(KeyRange range, long asOf, Visitor visitor) {
        if (asOf >= before.position().revision()) {
            keys.scan(range, asOf, visitor);
        } else {
            stored.scan(range, asOf, false, visitor);
        }
    }

    /// Returns the first key in `range` that this entry changed after revision `since`, or null.
    @Nullable Key firstChanged(KeyRange range, long since) {
        return keys.firstChanged(range, since);
    }

    /// Returns the revision of this entry's newest change of the key, or 0.
    long changedAt(Key key) {
        return keys.changedAt(key);
    }

    SortedMap<Long, Long> leaseChanges() {
        return leases.changes();
    }

    @Override
    public boolean hasLease(long id) {
        return leases.has(id);
    }

    @Override
    public void put(Key key, byte[] value, long lease) {
        var old = keys.get(key);
        long next = revision + 1;
        assert lease == 0 || (old != null && old.lease() == lease) || leases.has(lease)
                : key + " is attached to the unknown lease " + lease;
        var version = version(key, next, old, lease, value);
        leases.move(key, old == null ? 0 : old.lease(), lease);
        intents.abortExpecting(key, false);
        keys.write(key, next, version);
        budget.charge(key, old);
        changes.add(new Change(key, version, old));
        changesDefinitions |= Keyspace.isDefinition(key.bytes());
    }

    private static Version version(
            Key key, long revision, @Nullable Version old, long lease, byte[] value) {
        if (Keyspace.isSql(key.bytes())) {
            return Version.ofSql(revision, value);
        }
        return old == null
                ? new Version(revision, revision, 1, lease, value)
                : new Version(revision, old.createRevision(), old.version() + 1, lease, value);
    }

    /// Deletes a key, which must exist.
    @Override
    public void delete(Key key) {
        var old = keys.get(key);
        if (old == null) {
            throw new AssertionError("nothing to delete at " + key);
        }
        leases.move(key, old.lease(), 0);
        intents.abortExpecting(key, true);
        keys.write(key, revision + 1, null);
        budget.charge(key, old);
        changes.add(new Change(key, null, old));
        changesDefinitions |= Keyspace.isDefinition(key.bytes());
    }

    /// Puts a SQL row, and records a change only if the row existed.
    void load(Key key, byte[] value) {
        if (keys.get(key) == null) {
            intents.abortExpecting(key, false);
            keys.write(key, revision + 1, Version.ofSql(revision + 1, value));
        } else {
            put(key, value, 0);
        }
    }

    /// Returns whether the range has no rows and no intents, and no other command of this entry can
    /// touch it.
    boolean canTakeWhole(KeyRange range) {
        try (var found =
                stored.rows()
                        .scan(
                                ColumnFamily.CURRENT,
                                range.from().bytes(),
                                range.span().to(),
                                false)) {
            return isOnlyCommand && !intents.hasAnyWithin(range) && !found.next();
        }
    }

    /// Puts the records of SQL rows, for whose range [#canTakeWhole] holds.
    void putWhole(SortedRows records, long hashSum) {
        batch.putSorted(ColumnFamily.CURRENT, records);
        othersSum += hashSum;
    }

    /// Returns whether this entry has written a key in the range.
    boolean hasChanged(KeyRange range) {
        return keys.firstChanged(range, before.position().revision()) != null;
    }

    /// Deletes a range of SQL rows without keeping their history. This entry must not have changed
    /// the range.
    void purge(KeyRange range) {
        var from = range.from().bytes();
        var to = Objects.requireNonNull(range.to(), "SQL's rows end before the last key").bytes();
        try (var rows = stored.rows().scanOnce(ColumnFamily.CURRENT, from, to)) {
            while (rows.next()) {
                var key = rows.key();
                othersSum -= Hash64.of(Key.wrap(key), VersionRecords.version(key, rows.value()));
            }
        }
        batch.deleteRange(ColumnFamily.CURRENT, from, to);
        keys.purge(range);
        intents.abortWithin(range);
        changesDefinitions |= range.overlaps(Keyspace.ALL_CATALOG);
    }

    void stage(Stage part) {
        StagedParts.add(part, batch);
    }

    void unstage(long txn) {
        StagedParts.forget(txn, batch);
    }

    void grantLease(long id, long seconds) {
        assert !leases.has(id) : "the lease " + id + " is granted twice";
        leases.grant(id, seconds);
    }

    /// Deletes a lease and its keys, and returns true. If the keys do not all fit into this entry,
    /// deletes some of them, sets the lease's TTL to 0 and returns false: the lease must then be
    /// ended again.
    boolean endLease(long id) {
        var attached = leases.keys(id);
        for (var key : attached.keys()) {
            if (!budget.hasRoomFor(EntryBudget.bytes(key, keys.get(key)))) {
                leases.zeroTtl(id);
                return false;
            }
            delete(key);
        }
        if (!attached.areAll()) {
            leases.zeroTtl(id);
            return false;
        }
        leases.end(id);
        return true;
    }

    byte @Nullable [] setting(String name) {
        var drafted = settings.get(name);
        if (drafted != null) {
            return drafted.length == 0 ? null : Arrays.copyOf(drafted, drafted.length - 1);
        }
        return stored.setting(name);
    }

    boolean changesSettings() {
        return !settings.isEmpty();
    }

    /// See [Keyspace#isDefinition].
    boolean changesDefinitions() {
        return changesDefinitions;
    }

    void putSetting(String name, byte @Nullable [] value) {
        var old = setting(name);
        othersSum -= old == null ? 0 : Hash64.ofSetting(name, old);
        othersSum += value == null ? 0 : Hash64.ofSetting(name, value);
        settings.put(name, value == null ? new byte[0] : Arrays.copyOf(value, value.length + 1));
    }

    void raiseHistoryFloor(long floor) {
        // Garbage collection must not pass a revision whose old versions are yet to be archived.
        var unfolded = intents.oldestCommitted();
        long folded = unfolded == null ? revision : unfolded.revision() - 1;
        historyFloor = Math.max(historyFloor, Math.min(floor, Math.min(recentBound, folded)));
        // Commits are validated against non-KV keys only, so the KV floor may pass the recent
        // bound.
        kvFloor = Math.max(kvFloor, Math.min(floor, revision));
        assert historyFloor <= kvFloor : "the history floor " + historyFloor + " passes " + kvFloor;
    }

    void raiseKvFloor(long floor) {
        kvFloor = Math.max(kvFloor, floor);
    }

    void raiseOutcomeFloor(long floor) {
        outcomeFloor = Math.max(outcomeFloor, Math.min(floor, revision));
    }

    int nextIncarnation() {
        return Math.toIntExact(++incarnation);
    }

    /// Ends the current transaction, which gets a new revision if it changed a key.
    Verdict finishTransaction(TxnId id, boolean branch) {
        boolean hasIntents = intentsRevision > revision;
        if (changes.isEmpty() && !hasIntents) {
            return new Verdict.Done(revision, branch);
        }
        revision++;
        var touched = new ArrayList<KeyChange>(changes.size());
        for (var change : changes) {
            var old = change.before();
            long previous = old == null ? 0 : old.modRevision();
            touched.add(new KeyChange(change.key(), change.now() != null, previous));
            if (old != null) {
                archiveVersion(change.key(), old, change.now() == null);
            }
        }
        if (hasIntents) {
            touched.add(KeyChange.INTENTS);
        }
        rows.add(revision, lsn, new ChangeRows.Id(id.high(), id.low()), touched);
        revised.add(new RevisionChanges(revision, changes));
        changes = new ArrayList<>();
        return new Verdict.Committed(revision, branch);
    }

    /// Moves an overwritten or deleted version to `ended`. Rows arrive in revision order, so
    /// RocksDB appends them without a search.
    private void archiveVersion(Key key, Version old, boolean isDeletion) {
        batch.put(
                ColumnFamily.ENDED,
                VersionRecords.ended(revision, key),
                VersionRecords.record(key, old));
        if (VersionRecords.isIndexed(revision, isDeletion)) {
            batch.put(ColumnFamily.ENDED_KEY, VersionRecords.endedKey(key, revision), NOTHING);
        }
    }

    void addVerdict(TxnId id, byte[] verdict) {
        verdictSum += Hash64.of(Hash64.of(id.high(), id.low()), verdict);
    }

    /// Advances the LSN by the command's size, whatever its verdict will be.
    void beginCommand(int bytes, boolean isOnlyCommand) {
        this.isOnlyCommand = isOnlyCommand;
        begunAt = lsn;
        lsn += bytes;
    }

    /// Advances the LSN by the size of the current command's staged parts.
    void addParts(long bytes) {
        lsn += bytes;
    }

    /// Has the current command advance the LSN by at least so many bytes in all.
    void countAtLeast(long bytes) {
        lsn = Math.max(lsn, begunAt + bytes);
    }

    /// Moves the LSN and the revision over a new gap, at whose end the current transaction commits.
    /// No transaction outlasts a fork, so the recent bound moves up to the gap.
    void leaveGap(long wallMicros) {
        // No client has seen an LSN within this entry, unless a commit has it.
        long seen = revision == before.position().revision() ? before.position().lsn() : begunAt;
        var gap = Forks.Gap.after(seen, revision, wallMicros);
        putSetting(Forks.SETTING, forks().encodeWith(gap));
        for (long back = 0; back < RECENT_MEGABYTES; back++) {
            batch.delete(ColumnFamily.META, MetaRows.megabyte((begunAt >> 20) - back));
            noteMegabyte((gap.endLsn() >> 20) - back);
        }
        recentBound = revision;
        incarnation += LOST_INCARNATIONS;
        revision = gap.endRevision() - 1;
        lsn = gap.endLsn();
        begunAt = lsn;
    }

    private Forks forks() {
        return Forks.decode(setting(Forks.SETTING));
    }

    @Override
    public boolean isLost(long wanted) {
        return forks().atRevision(wanted) != null;
    }

    private void noteMegabyte(long number) {
        megabytes.put(number, revision);
        batch.put(ColumnFamily.META, MetaRows.megabyte(number), MetaRows.number(revision));
    }

    /// Records the revision at each megabyte of LSN that the command crossed, and moves the recent
    /// bound to the revision of 64 megabytes ago.
    void endCommand() {
        assert changes.isEmpty() && intentsRevision <= revision
                : "a command writes after revision " + revision + ", and does not commit";
        assert lsn >= begunAt : "the LSN goes back from " + begunAt + " to " + lsn;
        long reached = lsn >> 20;
        for (long ended = (begunAt >> 20) + 1; ended <= reached; ended++) {
            noteMegabyte(ended);
            long left = ended - RECENT_MEGABYTES;
            if (left > 0) {
                recentBound = megabyte(left);
                batch.delete(ColumnFamily.META, MetaRows.megabyte(left));
            }
        }
    }

    private long megabyte(long number) {
        var drafted = megabytes.get(number);
        if (drafted != null) {
            return drafted;
        }
        var row = stored.rows().get(ColumnFamily.META, MetaRows.megabyte(number));
        if (row == null) {
            throw new AssertionError("nothing known of megabyte " + number);
        }
        return MetaRows.number(row);
    }

    /// Writes the draft into the batch, and returns the new metadata.
    StateMetadata finish(long index, long term) {
        keys.finish(batch);
        leases.finish(batch);
        rows.finish();
        settings.forEach((name, value) -> {
            if (value.length == 0) {
                batch.delete(ColumnFamily.META, MetaRows.setting(name));
            } else {
                var stripped = Arrays.copyOf(value, value.length - 1);
                batch.put(ColumnFamily.META, MetaRows.setting(name), stripped);
            }
        });
        var metadata =
                new StateMetadata(
                        new Position(index, term, revision, lsn, micros),
                        new StateMetadata.Floors(historyFloor, kvFloor, outcomeFloor),
                        new StateMetadata.Sums(
                                before.sums().kv() + keys.kvSum(),
                                othersSum + keys.othersSum() + leases.sum() + intents.sum(),
                                verdictSum),
                        before.cursors(),
                        incarnation,
                        recentBound,
                        intents.finish(recentBound));
        batch.put(ColumnFamily.META, MetaRows.metadata(), metadata.encode());
        return metadata;
    }
}
