package dev.mainstay.sql.change;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.service.ReplicationSlots;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.ByteSource;
import dev.mainstay.statemachine.mvcc.ChangeRows.ChangeSet;
import dev.mainstay.statemachine.mvcc.Forks;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import dev.mainstay.support.LsnText;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// A replication slot as it is stored, under its name in [Keyspace#SLOTS]. The value of a permanent
/// physical slot ends after `usedMillis`, as in format 2, unless the slot has timed out.
///
/// @param revision the revision that is visible at `lsn`; 0 if the slot retains nothing
/// @param lsn 0 if it has never retained anything
/// @param usedMillis when it was created or last advanced, since 1970. Only a leader that runs
///   release 0.4 uses it; see [IdleSlots]
/// @param isStreamed whether the client of a stream has confirmed `lsn`; see [#settled]
/// @param hasTimedOut whether it is lost because it was idle for too long
public record StoredSlot(
        ReplicationSlots.Definition definition,
        long revision,
        long lsn,
        long usedMillis,
        boolean isStreamed,
        boolean hasTimedOut,
        Failures failures) {

    /// The readers that have failed since the slot last advanced.
    ///
    /// @param error why decoding failed last; empty if the consumers have left without confirming
    public record Failures(int count, String error) {
        static final Failures NONE = new Failures(0, "");

        /// A healthy consumer may be restarted this often before it has confirmed anything.
        private static final int DEPARTURES_MAX = 2;

        public boolean isFailing() {
            return !error.isEmpty() || count > DEPARTURES_MAX;
        }
    }

    static final byte[] FROM = Keyspace.SLOTS.from().bytes();
    static final byte[] TO = Objects.requireNonNull(Keyspace.SLOTS.to()).bytes();

    private static final int TEMPORARY = 1;
    private static final int TWO_PHASE = 2;
    private static final int STREAMED = 4;
    private static final int FAILOVER = 8;
    private static final int TIMED_OUT = 16;

    /// The most transactions that [#settled] passes.
    private static final int SETTLE_MAX = 200;

    /// Returns all slots in name order.
    public static List<StoredSlot> all(ReadView view) {
        var found = new ArrayList<StoredSlot>();
        try (var stored = view.records(FROM, TO, false)) {
            while (stored.next()) {
                var key = stored.key();
                found.add(
                        decode(
                                new String(
                                        key,
                                        FROM.length,
                                        key.length - FROM.length,
                                        StandardCharsets.UTF_8),
                                stored.value()));
            }
        }
        return found;
    }

    static boolean isPermanent(ReadView view, String name) {
        var record = view.record(key(name));
        return record != null && !decode(name, record).definition.isTemporary();
    }

    /// Returns a slot, or throws 42704.
    public static StoredSlot find(ReadView view, String name) {
        var record = view.record(key(name));
        if (record == null) {
            throw SqlErrors.undefinedObject("replication slot \"" + name + "\" does not exist");
        }
        return decode(name, record);
    }

    private static StoredSlot decode(String name, byte[] record) {
        var value = new ByteSource(record);
        value.skip(VersionRecords.SQL_HEADER);
        long revision = value.int64();
        long lsn = value.int64();
        long usedMillis = value.int64();
        boolean isShort = value.remaining() == 0;
        int flags = isShort ? 0 : value.int8();
        int database = isShort ? 0 : value.int32();
        var plugin = database == 0 ? null : value.text();
        var definition =
                new ReplicationSlots.Definition(
                        name,
                        plugin,
                        database,
                        (flags & TEMPORARY) != 0,
                        (flags & TWO_PHASE) != 0,
                        (flags & FAILOVER) != 0);
        return new StoredSlot(
                definition,
                revision,
                lsn,
                usedMillis,
                (flags & STREAMED) != 0,
                (flags & TIMED_OUT) != 0,
                value.remaining() == 0 ? Failures.NONE : new Failures(value.int32(), value.text()));
    }

    public String name() {
        return definition.name();
    }

    byte[] key() {
        return key(name());
    }

    private static byte[] key(String name) {
        var text = name.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(FROM.length + text.length).put(FROM).put(text).array();
    }

    byte[] value() {
        var value = new ByteSink(64).int64(revision).int64(lsn).int64(usedMillis);
        var plugin = definition.plugin();
        if (plugin != null || definition.isTemporary() || hasTimedOut) {
            value.int8(
                    (definition.isTemporary() ? TEMPORARY : 0)
                            | (definition.isTwoPhase() ? TWO_PHASE : 0)
                            | (isStreamed ? STREAMED : 0)
                            | (hasTimedOut ? TIMED_OUT : 0)
                            | (definition.isFailover() ? FAILOVER : 0));
            value.int32(definition.database());
        }
        if (plugin != null) {
            value.text(plugin);
            if (failures.count > 0) {
                value.int32(failures.count).text(failures.error);
            }
        }
        return value.toByteArray();
    }

    /// Whether everything committed after the slot's position is still retained.
    public boolean isKept(ReadView view) {
        return revision != 0 && revision >= view.historyFloor();
    }

    /// Returns the bytes of commands after the slot's position.
    public long lagBytes(ReadView view) {
        return Forks.of(view).bytesBetween(lsn, view.position().lsn());
    }

    /// Throws if the consumer may have read commits that a [fork][Forks] has dropped. A slot that
    /// was stored after the fork has passed this check before, unless its consumer is in a gap.
    ///
    /// @param position up to where the consumer has read; 0 if it does not say
    /// @return whether the slot is older than a fork, and must be stored before it is read
    public boolean checkForks(ReadView view, long position) {
        var record = Objects.requireNonNull(view.record(key()));
        var gap = Forks.of(view).atLsn(position);
        var fork =
                gap == null
                        ? Forks.firstAfter(view, VersionRecords.modRevision(record))
                        : OptionalLong.of(gap.lsn());
        if (fork.isEmpty()) {
            return false;
        }
        if (position != 0 && Long.compareUnsigned(position, fork.getAsLong()) <= 0) {
            return true;
        }
        throw SqlErrors.wrongState(
                        "the consumer of replication slot \"%s\" may have read commits that were lost"
                                .formatted(name()))
                .withDetail(
                        "A restore or a promotion has dropped the commits after %s, and the consumer %s."
                                .formatted(
                                        LsnText.of(fork.getAsLong()),
                                        position == 0
                                                ? "names no position"
                                                : "is at " + LsnText.of(position)))
                .withHint(
                        "Drop the slot, and copy the tables again. If the consumer has read none of those commits: SELECT pg_replication_slot_advance('%s', '%s')"
                                .formatted(name(), LsnText.of(lsn)));
    }

    /// Returns what `ha.health` says about a logical slot that is lost or keeps failing, or null.
    public @Nullable String problem(ReadView view) {
        var slot = "replication slot \"" + name() + "\" ";
        if (definition.plugin() != null && !isKept(view)) {
            return slot + "is lost";
        }
        if (!failures.isFailing()) {
            return null;
        }
        return failures.error.isEmpty()
                ? slot + "does not advance: its consumer keeps leaving without confirming a change"
                : slot + "cannot be decoded: " + failures.error;
    }

    StoredSlot failed(String error) {
        var more = new Failures(failures.count + 1, error);
        return new StoredSlot(definition, revision, lsn, usedMillis, isStreamed, hasTimedOut, more);
    }

    StoredSlot with(ReplicationSlots.Definition changed) {
        return new StoredSlot(
                changed, revision, lsn, usedMillis, isStreamed, hasTimedOut, failures);
    }

    StoredSlot givenUp(boolean isIdle) {
        return new StoredSlot(definition, 0, lsn, usedMillis, false, isIdle, Failures.NONE);
    }

    /// Returns the slot at the position that counts as confirmed. Storing a position is a commit,
    /// which moves the end of the log beyond that position. So a streamed slot also passes the
    /// commits that directly follow its position and change only slots. Otherwise an idle slot
    /// could never reach the end.
    public StoredSlot settled(ReadView view) {
        if (!isStreamed || !isKept(view)) {
            return this;
        }
        var slot = this;
        try (var changes = view.history().after(lsn)) {
            for (int i = 0; i < SETTLE_MAX; i++) {
                var next = changes.nextPart();
                if (next == null || !changesOnlySlots(next)) {
                    break;
                }
                slot =
                        new StoredSlot(
                                definition,
                                next.revision(),
                                next.lsn(),
                                usedMillis,
                                true,
                                false,
                                failures);
            }
        }
        return slot;
    }

    public static boolean changesOnlySlots(ChangeSet transaction) {
        for (var touched : transaction.touched()) {
            if (!Keyspace.SLOTS.contains(touched.key())) {
                return false;
            }
        }
        return !transaction.hasIntents();
    }
}
