package dev.mainstay.sql.table.statistics;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.TableStatistics;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.index.TokenIndex;
import dev.mainstay.sql.kind.IndexMethod;
import dev.mainstay.sql.plan.EntryColumns;
import dev.mainstay.sql.plan.TableSample;
import dev.mainstay.sql.row.KeyDecoder;
import dev.mainstay.sql.table.layout.EntryRecords;
import dev.mainstay.sql.table.layout.IndexKeys;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.sql.type.Bytes;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Computes the statistics of indexed expressions from the entries of their indexes, so that
/// ANALYZE runs no user code. Expressions whose keys cannot be decoded get none, and neither do
/// those of partial indexes. An index with several tokens for a value gets statistics of its
/// tokens.
public final class ExpressionSampler {

    /// An index of tokens can be many times as large as its table. Above this size it is always
    /// sampled.
    private static final long SCANNED_TOKEN_BYTES_MAX = 4 << 20;

    private final ReplicatedStore store;
    private final Transaction transaction;
    private final boolean isSampled;

    /// @param isSampled whether to draw from the committed entries, instead of reading all that the
    ///   transaction sees
    public ExpressionSampler(ReplicatedStore store, Transaction transaction, boolean isSampled) {
        this.store = store;
        this.transaction = transaction;
        this.isSampled = isSampled;
    }

    public List<TableStatistics.OfIndex> statistics(Relation table, CatalogView catalog) {
        var found = new ArrayList<TableStatistics.OfIndex>();
        for (var index : table.indexes()) {
            var columns = EntryColumns.of(table, index, catalog).ofIndex();
            int[] expressions =
                    IntStream.range(0, columns.size())
                            .filter(i -> index.parts().get(i).column() == 0)
                            .toArray();
            if (index.isValid()
                    && index.isBtree()
                    && index.predicate() == null
                    && expressions.length > 0) {
                found.add(statistics(index, columns, expressions));
            } else if (index.isValid()
                    && index.predicate() == null
                    && hasSeveralTokens(index, catalog)) {
                found.add(tokens(index));
            }
        }
        return found;
    }

    /// @param positions the ascending positions of the expressions among `columns`
    private TableStatistics.OfIndex statistics(
            Index index, List<EntryColumns.Column> columns, int[] positions) {
        var types =
                IntStream.of(positions)
                        .mapToObj(
                                i -> index.parts().get(i).collator().applyTo(columns.get(i).type()))
                        .toList();
        var sample = new TableSample(types, IntStream.of(positions).map(i -> i + 1).toArray());
        var source = new KeyDecoder.Source();
        @Nullable Object[] values = new @Nullable Object[positions.length];
        long entries =
                read(
                        index,
                        isSampled,
                        (key, _, _) -> {
                            source.begin(key, TableLayout.PREFIX_BYTES);
                            for (int i = 0, next = 0; next < positions.length; i++) {
                                var value =
                                        source.column(
                                                columns.get(i).decoder(),
                                                columns.get(i).isDescending());
                                if (i == positions[next]) {
                                    values[next++] = value;
                                }
                            }
                            sample.add(values);
                        });
        return new TableStatistics.OfIndex(
                index.oid(), sample.finish(index.oid(), 0, entries).columns());
    }

    private static boolean hasSeveralTokens(Index index, CatalogView catalog) {
        return !index.isBtree()
                && !IndexMethod.of(index.method()).isForVectors()
                && !IntStream.range(0, index.parts().size())
                        .allMatch(new TokenIndex(index, catalog::requireType)::isScalar);
    }

    private TableStatistics.OfIndex tokens(Index index) {
        var sample =
                new TableSample(
                        List.of(Types.get(Oids.BYTEA)), new int[] {TableStatistics.OfIndex.TOKENS});
        long bytes =
                store.sizeOf(TableLayout.prefix(index.storage()), EntryRecords.endOfEntries(index));
        long entries =
                read(
                        index,
                        isSampled || bytes > SCANNED_TOKEN_BYTES_MAX,
                        (key, value, offset) -> {
                            int end = key.length - IndexKeys.rowKeyLength(value, offset);
                            sample.add(
                                    new Object[] {
                                        Bytes.wrap(
                                                Arrays.copyOfRange(
                                                        key, TableLayout.PREFIX_BYTES, end))
                                    });
                        });
        return new TableStatistics.OfIndex(
                index.oid(),
                sample.finish(index.oid(), 0, entries).columns().stream()
                        .map(tokens -> counted(tokens, entries))
                        .toList());
    }

    private static TableStatistics.Column counted(TableStatistics.Column tokens, long entries) {
        var counts = new ArrayList<>(tokens.frequencies());
        counts.add(Math.max(0, 1 - counts.stream().mapToDouble(share -> share).sum()));
        counts.replaceAll(share -> Math.rint(share * entries));
        return new TableStatistics.Column(
                tokens.attribute(),
                0,
                tokens.width(),
                tokens.distinct() < 0 ? -tokens.distinct() * entries : tokens.distinct(),
                0,
                tokens.common(),
                counts,
                tokens.histogram());
    }

    private interface EntryReader {
        void read(byte[] key, byte[] value, int offset);
    }

    /// Passes entries of the index to `add`, and returns the number of all of them.
    private long read(Index index, boolean drawsSample, EntryReader add) {
        var from = TableLayout.prefix(index.storage());
        var to = EntryRecords.endOfEntries(index);
        if (drawsSample) {
            return RowSampler.records(
                    store,
                    transaction.snapshots().view(),
                    from,
                    to,
                    (key, record) -> add.read(key, record, VersionRecords.SQL_HEADER));
        }
        long count = 0;
        try (var entries = transaction.scan(from, to, false)) {
            for (; entries.next(); count++) {
                Interrupts.check();
                add.read(entries.key(), entries.value(), entries.valueOffset());
            }
        }
        return count;
    }
}
