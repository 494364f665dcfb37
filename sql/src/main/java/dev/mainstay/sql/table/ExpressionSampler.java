package dev.mainstay.sql.table;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.TableStatistics;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.plan.EntryColumns;
import dev.mainstay.sql.plan.TableSample;
import dev.mainstay.sql.row.KeyDecoder;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Computes the statistics of indexed expressions from the entries of their indexes, so that
/// ANALYZE runs no user code. Expressions whose keys cannot be decoded get none, and neither do
/// those of partial indexes.
public final class ExpressionSampler {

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
                        key -> {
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

    /// Passes keys of the index to `add`, and returns the number of all its entries.
    private long read(Index index, Consumer<byte[]> add) {
        var from = TableLayout.prefix(index.storage());
        var to = EntryRecords.endOfEntries(index);
        if (isSampled) {
            return RowSampler.keys(store, transaction.snapshots().view(), from, to, add);
        }
        long count = 0;
        try (var entries = transaction.scan(from, to, false)) {
            for (; entries.next(); count++) {
                Interrupts.check();
                add.accept(entries.key());
            }
        }
        return count;
    }
}
