package dev.mainstay.sql.table.rewrite;

import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.query.OmittedColumns;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.row.LargeValue;
import dev.mainstay.sql.row.LargeValueSink;
import dev.mainstay.sql.spill.KeySorter;
import dev.mainstay.sql.table.StoredTables;
import dev.mainstay.sql.table.layout.IndexKeys;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.table.write.ReplicaIdentityChecks;
import dev.mainstay.sql.table.write.ResultTable;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.support.MessageDigests;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Gives tables the rows that they should have, by writing only those that differ. The caller keeps
/// all other writers out. Belongs to one statement's thread.
///
/// The wanted and the stored rows are sorted together by a hash of their primary key, or of all
/// their values, so no type needs an equality. No trigger and no referential action runs, and the
/// foreign keys are checked when all tables are done.
///
/// **No step breaks a unique key**, here or on a subscriber: an UPDATE never changes one, and all
/// DELETEs precede the first INSERT.
public final class RowRewind implements AutoCloseable {

    /// The last byte of a sorted key. Wanted rows come first.
    private static final byte WANTED = 0;

    private static final byte STORED = 1;

    private static final int HASH_BYTES = 32;
    private static final byte[] NOTHING = {};

    private final StoredTables tables;
    private final Execution execution;
    private final Transaction transaction;
    private final MessageDigest digest = MessageDigests.sha256();
    private final List<Target> targets = new ArrayList<>();
    private final KeySorter all;

    /// The rows to insert, under the numbers of their targets.
    private final KeySorter missing;

    /// The sorted key, without its side, and the contents of the current group of equal wanted
    /// rows, and how many of them no stored row has matched.
    private byte[] group = NOTHING;

    private byte[] contents = NOTHING;
    private long unmatched;

    public RowRewind(StoredTables tables, Execution execution, long memory) {
        this.tables = tables;
        this.execution = execution;
        transaction = execution.transaction();
        all = new KeySorter(memory);
        missing = new KeySorter(memory);
    }

    /// Adds a table with its partitions, but without inheritance children.
    ///
    /// @param columns the numbers of the columns that the wanted rows have. In the others a stored
    ///   row keeps its value, and a new row gets the default
    public Target add(Relation table, List<Integer> columns) {
        var target = new Target(table, columns);
        targets.add(target);
        return target;
    }

    /// Writes the differences of all tables.
    public void write() {
        transaction.nextCommand();
        var checks = tables.writerChecks(execution);
        checks.omitTriggersAndActions();
        for (var target : targets) {
            target.root = checks.writer(target.table);
            InheritanceTree.leaves(execution.catalog(), target.table).forEach(target::addStored);
        }
        all.forEach(this::match);
        endGroup();
        missing.forEach((key, row) -> targetOf(key).insert(row));
        checks.runQueued();
    }

    private Target targetOf(byte[] sortedKey) {
        return targets.get(ByteBuffer.wrap(sortedKey).getInt());
    }

    private void match(byte[] key, byte[] value) {
        var own = Arrays.copyOf(key, key.length - 1);
        boolean isWanted = key[own.length] == WANTED;
        // Wanted rows may share a key that is newer than they are. Their INSERT then fails.
        if (!Arrays.equals(own, group) || (isWanted && !Arrays.equals(value, contents))) {
            endGroup();
            group = own;
        }
        if (isWanted) {
            contents = value;
            unmatched++;
            return;
        }
        var rowKey = Arrays.copyOfRange(value, HASH_BYTES, value.length);
        if (unmatched == 0) {
            targetOf(key).delete(rowKey);
            return;
        }
        unmatched--;
        if (!Arrays.equals(digest.digest(contents), Arrays.copyOf(value, HASH_BYTES))) {
            targetOf(key).change(rowKey, contents);
        }
    }

    private void endGroup() {
        for (; unmatched > 0; unmatched--) {
            targetOf(group).addMissing(contents);
        }
    }

    @Override
    public void close() {
        try (all) {
            missing.close();
        }
    }

    /// The numbers of rows that a table has had written.
    public record Counts(long inserted, long updated, long deleted) {}

    /// One table. Its rows have the columns of that table, also where they lie in a partition.
    public final class Target {
        private final int number = targets.size();
        private final Relation table;
        private final TableLayout layout;
        private final List<Integer> columns;

        /// The columns by which a wanted row finds its stored version.
        private final List<Integer> identity;

        private final Map<Integer, Evaluator> defaults = new TreeMap<>();

        /// Null until the wanted rows of all tables are known.
        private @Nullable ResultTable root;

        private long inserted;
        private long updated;
        private long deleted;

        private Target(Relation table, List<Integer> columns) {
            this.table = table;
            this.columns = columns;
            layout = tables.layout(table, execution);
            var primary = table.primary();
            var key =
                    primary == null
                            ? columns
                            : primary.parts().stream().map(Index.Part::column).toList();
            identity = columns.containsAll(key) ? key : columns;
            for (var column : table.columns()) {
                if (!column.isDropped()
                        && !column.isGenerated()
                        && !columns.contains(column.number())) {
                    defaults.put(column.number(), defaultOf(column));
                }
            }
        }

        private Evaluator defaultOf(Column column) {
            var value = execution.env().engine().tableRules().defaultOf(table, column.number());
            return Evaluators.compile(
                    value == null ? OmittedColumns.value(column, execution.catalog()) : value,
                    execution);
        }

        /// @param values one for each of the target's columns
        public void addWanted(@Nullable Object[] values) {
            @Nullable Object[] row = new @Nullable Object[table.columns().size()];
            for (int i = 0; i < columns.size(); i++) {
                row[columns.get(i) - 1] = values[i];
            }
            all.add(sortKey(row, WANTED), encode(row, columns));
        }

        public Counts counts() {
            return new Counts(inserted, updated, deleted);
        }

        private void addStored(Relation leaf) {
            var part = requireNonNull(root).of(leaf);
            var from = TableLayout.prefix(leaf.storage());
            try (var rows = transaction.scanNewest(from, IndexKeys.endOfPrefix(from))) {
                while (rows.next()) {
                    execution.checkCancelled();
                    var key = rows.key();
                    @Nullable Object[] row =
                            part.columns.toParent(
                                    part.writer
                                            .layout()
                                            .decode(
                                                    key,
                                                    rows.value(),
                                                    rows.valueOffset(),
                                                    transaction));
                    var value = ByteBuffer.allocate(HASH_BYTES + key.length);
                    value.put(digest.digest(encode(row, columns))).put(key);
                    all.add(sortKey(row, STORED), value.array());
                }
            }
        }

        private byte[] sortKey(@Nullable Object[] row, byte side) {
            return ByteBuffer.allocate(Integer.BYTES + HASH_BYTES + 1)
                    .putInt(number)
                    .put(digest.digest(encode(row, identity)))
                    .put(side)
                    .array();
        }

        /// Encodes some columns of a row, and NULL for the others.
        private byte[] encode(@Nullable Object[] row, Iterable<Integer> some) {
            @Nullable Object[] values = new @Nullable Object[row.length];
            some.forEach(column -> values[column - 1] = LargeValue.resolve(row[column - 1]));
            return layout.codec().encode(values, LargeValueSink.INLINE);
        }

        private @Nullable Object[] decode(byte[] encoded) {
            return layout.decode(NOTHING, encoded, 0, transaction);
        }

        private @Nullable Object[] stored(ResultTable part, byte[] key) {
            var stored = requireNonNull(transaction.getNewest(key));
            return part.writer.layout().decode(key, stored.value(), stored.offset(), transaction);
        }

        private void delete(byte[] key) {
            var part = requireNonNull(root).holding(key);
            checkReplicaIdentity(part, Query.Command.DELETE);
            var _ = part.delete(key, stored(part, key));
            deleted++;
        }

        private void change(byte[] key, byte[] encoded) {
            var part = requireNonNull(root).holding(key);
            @Nullable Object[] before = stored(part, key);
            @Nullable Object[] wanted = decode(encoded);
            @Nullable Object[] now = before.clone();
            columns.forEach(column -> now[part.columns.inChild(column) - 1] = wanted[column - 1]);
            part.writer.generate(now);
            if (changesKey(part.writer.layout().table(), before, now)) {
                queueInsert(part.columns.toParent(now));
                delete(key);
            } else {
                checkReplicaIdentity(part, Query.Command.UPDATE);
                var _ = part.update(key, before, now);
                updated++;
            }
        }

        private void checkReplicaIdentity(ResultTable part, Query.Command command) {
            ReplicaIdentityChecks.check(
                    part.writer.layout().table(), command, execution.catalog(), execution.env());
        }

        private void addMissing(byte[] encoded) {
            @Nullable Object[] row = decode(encoded);
            defaults.forEach((column, value) ->
                    row[column - 1] = value.value(Evaluator.NO_ROW, Evaluator.NO_ROW));
            queueInsert(row);
        }

        private void queueInsert(@Nullable Object[] row) {
            var written = new ArrayList<>(columns);
            written.addAll(defaults.keySet());
            missing.add(
                    ByteBuffer.allocate(Integer.BYTES).putInt(number).array(),
                    encode(row, written));
        }

        private void insert(byte[] encoded) {
            @Nullable Object[] row = decode(encoded);
            var part = requireNonNull(root).route(row);
            @Nullable Object[] own = part.columns.toChild(row);
            if (part.prepareInsert(Query.CheckKind.INSERTED_ROW, own)) {
                var _ = part.insert(own);
                inserted++;
            }
        }
    }

    /// Returns whether two versions of a row differ in a column that a unique index or an exclusion
    /// constraint reads.
    private static boolean changesKey(
            Relation table, @Nullable Object[] before, @Nullable Object[] now) {
        for (var index : table.indexes()) {
            if (index.isUnique() || index.isExclusion()) {
                for (int column : columnsOf(table, index)) {
                    if (column > 0 && !TableLayout.isSame(before[column - 1], now[column - 1])) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    private static List<Integer> columnsOf(Relation table, Index index) {
        var columns = new ArrayList<>(index.parts().stream().map(Index.Part::column).toList());
        if (!index.isComputed()) {
            return columns;
        }
        for (var reference : table.references()) {
            if (reference.dependent() == index.oid() && reference.object() == table.oid()) {
                if (reference.column() == 0) {
                    return table.columns().stream().map(Column::number).toList();
                }
                columns.add(reference.column());
            }
        }
        return columns;
    }
}
