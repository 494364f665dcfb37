package dev.mainstay.sql.sequence;

import dev.mainstay.sql.access.AccessControl;
import dev.mainstay.sql.catalog.CatalogCodec;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.service.Sequences;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.txn.DeadRanges;
import dev.mainstay.sql.txn.PastState;
import dev.mainstay.sql.txn.lock.TableLockMode;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.ByteSource;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// One session's access to sequences: checks privileges, and remembers values for `currval` and
/// `lastval`.
public final class SessionSequences implements Sequences {

    private final SequenceAllocator allocator;
    private final BatchedDraws draws;
    private final Env env;
    private final Map<Integer, Long> given = new HashMap<>();
    private @Nullable Long last;
    private int lastUsed;

    public SessionSequences(SequenceAllocator allocator, Env env) {
        this.allocator = allocator;
        this.draws = new BatchedDraws(allocator);
        this.env = env;
    }

    private Relation relation(int sequence) {
        var relation = env.catalog().relation(sequence);
        if (relation == null) {
            throw SqlErrors.undefinedTable(
                    "relation with OID " + Integer.toUnsignedString(sequence) + " does not exist");
        }
        SequenceDefinition.of(relation);
        return relation;
    }

    /// Locks a sequence until the transaction ends, as PostgreSQL does. Returns its newest
    /// definition, since sequences ignore snapshots.
    private Relation locked(Relation seen) {
        if (seen.session() != 0) {
            return seen;
        }
        var transaction = env.session().current().transaction();
        if (transaction.tables().use(seen.oid(), TableLockMode.ROW_EXCLUSIVE)) {
            return seen;
        }
        var key = transaction.descriptorKey(seen.oid());
        var row = transaction.getNewest(key);
        if (row != null
                && CatalogCodec.decode(key, row.value(), row.offset()) instanceof Relation newest) {
            return newest;
        }
        throw ObjectErrors.noRelation(seen.name());
    }

    private void checkWritable(String function) {
        if ("on".equals(env.setting("transaction_read_only"))) {
            throw new SqlException(
                    SqlState.READ_ONLY_SQL_TRANSACTION,
                    "cannot execute " + function + "() in a read-only transaction");
        }
    }

    /// @param privileges ACL letters, of which one is enough
    private void checkAllowed(Relation relation, String privileges) {
        var user = env.session().identity().currentRole();
        AccessControl.checkAny(env.catalog(), user, relation, privileges);
    }

    @Override
    public long next(int sequence) {
        var relation = relation(sequence);
        checkAllowed(relation, "Uw");
        return next(relation);
    }

    @Override
    public long nextIdentity(int sequence) {
        return next(relation(sequence));
    }

    private long next(Relation seen) {
        checkWritable("nextval");
        var relation = locked(seen);
        var transaction = env.session().current().transaction();
        if (transaction.dryRun.isRunning()) {
            return allocator.assumeNext(relation, transaction, env.catalog().epoch());
        }
        long value = draws.next(relation, transaction.dryRun);
        allocator.noteDraw(relation, transaction);
        env.session().retries().save(new Saved(relation.oid()), () -> save(relation.oid()));
        given.put(relation.oid(), value);
        lastUsed = relation.oid();
        last = value;
        return value;
    }

    @Override
    public Batch newBatch(BooleanSupplier isAllowed) {
        return draws.newBatch(isAllowed);
    }

    /// Names the values of one sequence in the session's retry log.
    private record Saved(int sequence) {}

    /// Returns an action that restores `currval` of a sequence, and `lastval`.
    private Runnable save(int sequence) {
        var value = given.get(sequence);
        var lastValue = last;
        int lastSequence = lastUsed;
        return () -> {
            given.compute(sequence, (_, _) -> value);
            last = lastValue;
            lastUsed = lastSequence;
        };
    }

    @Override
    public long current(int sequence) {
        checkAllowed(relation(sequence), "Ur");
        var value = given.get(sequence);
        if (value == null) {
            throw SqlErrors.wrongState(
                    "currval of sequence \""
                            + relation(sequence).name()
                            + "\" is not yet defined in this session");
        }
        return value;
    }

    @Override
    public long last() {
        var value = last;
        if (value == null) {
            throw SqlErrors.wrongState("lastval is not yet defined in this session");
        }
        var relation = env.catalog().relation(lastUsed);
        if (relation != null) {
            checkAllowed(relation, "Ur");
        }
        return value;
    }

    @Override
    public byte[] currentValues() {
        var sink = new ByteSink(13 * (given.size() + 1));
        if (!given.isEmpty()) {
            sink.int32(last == null ? 0 : lastUsed).int64(last == null ? 0 : last);
            given.forEach((sequence, value) -> sink.int32(sequence).int64(value));
        }
        return sink.toByteArray();
    }

    @Override
    public void restoreCurrentValues(byte[] values) {
        var source = new ByteSource(values);
        given.clear();
        last = null;
        if (values.length > 0) {
            lastUsed = source.int32();
            long value = source.int64();
            last = lastUsed == 0 ? null : value;
        }
        while (source.remaining() > 0) {
            given.put(source.int32(), source.int64());
        }
    }

    @Override
    public void discard() {
        env.session().retries().forbid();
        given.clear();
        last = null;
    }

    @Override
    public State state(int sequence) {
        env.beforeEffect();
        var relation = relation(sequence);
        var past = env.catalog().pastRevision() == 0 ? null : past(relation);
        if (past != null) {
            return new State(past.last(), 0, past.isCalled());
        }
        draws.giveBack(relation.storage());
        var now = allocator.state(relation, env.session().backend().isStandby());
        return new State(now.last(), now.reserved(), now.isCalled());
    }

    /// Returns the position under `ha.as_of`: the end of the block that was reserved then, since
    /// single values leave no history. Returns null if that block is still in use, and today's
    /// position is closer.
    private SequenceStore.@Nullable Position past(Relation sequence) {
        var transaction = env.session().current().transaction();
        try (var state = PastState.open(transaction, env.catalog().pastRevision())) {
            var key = TableLayout.prefix(sequence.storage());
            if (state.isPurged(key)) {
                throw DeadRanges.purged(sequence.name());
            }
            var then = state.get(key);
            var now = transaction.getNewest(key);
            return then != null && then.isSame(now)
                    ? null
                    : SequenceStore.stored(SequenceDefinition.of(sequence), then);
        }
    }

    @Override
    public void copy(Relation from, Relation to) {
        var state = allocator.state(from, false);
        SequenceStore.initialize(
                env.session().current().transaction(),
                SequenceDefinition.of(to),
                new SequenceStore.Position(state.last(), state.isCalled()));
    }

    @Override
    public void set(int sequence, long value, boolean isCalled) {
        var relation = relation(sequence);
        checkWritable("setval");
        checkAllowed(relation, "w");
        draws.giveBack(relation.storage());
        var newest = locked(relation);
        // Other sessions may draw from the new position at once, so it cannot be taken back.
        env.session().retries().beforeLastingEffect();
        allocator.set(newest, value, isCalled);
        if (isCalled) {
            given.put(sequence, value);
        }
    }
}
