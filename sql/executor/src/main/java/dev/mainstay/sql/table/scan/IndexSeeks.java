package dev.mainstay.sql.table.scan;

import dev.mainstay.sql.catalog.KeyVersions;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.plan.EntryColumns;
import dev.mainstay.sql.plan.IndexBoundValues;
import dev.mainstay.sql.plan.tree.IndexCondition;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.row.KeyBuilder;
import dev.mainstay.sql.row.KeyDecoder;
import dev.mainstay.sql.table.layout.EntryRecords;
import dev.mainstay.sql.table.layout.IndexKeys;
import dev.mainstay.sql.table.layout.IndexRange;
import dev.mainstay.sql.type.PgArray;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Evaluates the conditions of an index scan, and returns the key prefixes that the scan must read,
/// in the order of the scan. PostgreSQL's counterpart is `_bt_preprocess_keys`.
final class IndexSeeks {
    private static final byte[][] NONE = {};

    private final Plan.IndexScan plan;
    private final IndexKeys keys;
    private final ScanSource source;
    private final Execution execution;
    private final boolean isOutdated;

    /// The evaluators of each condition: first those of the plan's keys, then those of its range.
    private final Evaluator[][] evaluators;

    /// The encoded values of each leading column, and which of them the last prefix had: -1 before
    /// the first. A skipped column has only its present value.
    private final byte[][][] choices;

    private final int[] chosen;
    private boolean hasNext;

    /// The column that moves to its next value first.
    private int moving;

    /// The columns that a scan with a skipped one must decode; else empty.
    private final List<EntryColumns.Column> decoded;

    private @Nullable IndexRange range;

    /// True if the index's outdated key format cannot find the sought values, so that the filter
    /// gets every row.
    private boolean readsAll;

    IndexSeeks(Plan.IndexScan plan, IndexKeys keys, ScanSource source, Execution execution) {
        this.source = source;
        this.plan = plan;
        this.keys = keys;
        this.execution = execution;
        int count = plan.keys().size();
        isOutdated = KeyVersions.isOutdated(plan.index(), execution.catalog());
        evaluators = new Evaluator[count + plan.range().size()][];
        boolean skips = false;
        for (int i = 0; i < evaluators.length; i++) {
            var condition = i < count ? plan.keys().get(i) : plan.range().get(i - count);
            skips |= i < count && condition instanceof IndexCondition.Skip;
            evaluators[i] = Evaluators.compile(condition.expressions(), execution);
        }
        choices = new byte[count][][];
        chosen = new int[count];
        decoded =
                skips
                        ? EntryColumns.of(
                                        source.layout().table(), keys.index(), execution.catalog())
                                .ofIndex()
                        : List.of();
    }

    /// Evaluates the conditions with the current parameters.
    void start() {
        hasNext = false;
        readsAll = false;
        moving = 0;
        range = null;
        for (int i = 0; i < choices.length; i++) {
            chosen[i] = -1;
            choices[i] = choices(i);
            if (choices[i].length == 0 && !readsAll) {
                return;
            }
        }
        if (!plan.range().isEmpty() && !readsAll) {
            var column =
                    new IndexRange.Column(
                            keys, choices.length, execution.env().formats().timeZone());
            var allowed = keys.nonNullRange();
            for (int i = 0; i < plan.range().size(); i++) {
                allowed =
                        allowed.intersect(
                                column.of(plan.range().get(i), values(choices.length + i)));
            }
            range = allowed;
        }
        hasNext = range == null || !range.isEmpty();
    }

    private @Nullable Object[] values(int condition) {
        @Nullable Object[] values = new @Nullable Object[evaluators[condition].length];
        for (int i = 0; i < values.length; i++) {
            values[i] = evaluators[condition][i].value(Evaluator.NO_ROW, Evaluator.NO_ROW);
        }
        return values;
    }

    /// Returns the distinct encoded values of a leading column, in the order of the scan.
    private byte[][] choices(int position) {
        if (!(plan.keys().get(position) instanceof IndexCondition.Comparison comparison)) {
            return new byte[][] {encoded(position, null)};
        }
        var value = evaluators[position][0].value(Evaluator.NO_ROW, Evaluator.NO_ROW);
        readsAll |= isOutdated && KeyVersions.isAmbiguous(value);
        if (!comparison.isAny() || value == null) {
            var key = equalKey(position, comparison.operand(), value);
            return key == null ? NONE : new byte[][] {key};
        }
        var found = new TreeSet<byte[]>(Arrays::compareUnsigned);
        for (var element : ((PgArray) value).elements()) {
            Interrupts.check();
            var key = equalKey(position, comparison.operand(), element);
            if (key != null) {
                found.add(key);
            }
        }
        return (plan.isBackward() ? found.descendingSet() : found).toArray(NONE);
    }

    /// Returns the encoded value, or null if no value of the column equals it.
    private byte @Nullable [] equalKey(
            int position, IndexCondition.Operand operand, @Nullable Object value) {
        if (value == null) {
            return null;
        }
        if (operand.type() == operand.columnType()) {
            return encoded(position, value);
        }
        var zone = execution.env().formats().timeZone();
        var nearest =
                IndexBoundValues.nearest(value, operand.type(), operand.columnType(), true, zone);
        return nearest.order() == 0 ? encoded(position, nearest.value()) : null;
    }

    private byte[] encoded(int position, @Nullable Object value) {
        var sink = new KeyBuilder();
        keys.column(sink, position, value);
        return sink.toByteArray();
    }

    /// Returns the next prefix, or null after the last.
    byte @Nullable [] next() {
        if (!hasNext) {
            return null;
        }
        int count = readsAll ? 0 : choices.length;
        while (moving >= 0 && moving < count) {
            if (advance(moving)) {
                moving++;
            } else {
                chosen[moving--] = -1;
            }
        }
        hasNext = moving > 0;
        return moving-- < 0 ? null : prefix(count);
    }

    private byte[] prefix(int count) {
        var sink = keys.prefix(new KeyBuilder(), Evaluator.NO_ROW, 0);
        for (int i = 0; i < count; i++) {
            sink.raw(choices[i][chosen[i]]);
        }
        return sink.toByteArray();
    }

    /// Moves a column to its next value. Returns false after the last.
    private boolean advance(int position) {
        if (!(plan.keys().get(position) instanceof IndexCondition.Skip)) {
            return ++chosen[position] < choices[position].length;
        }
        execution.checkCancelled();
        var prefix = prefix(position);
        var from = prefix;
        var to =
                position == 0 && keys.index().hasRecords()
                        ? EntryRecords.endOfEntries(keys.index())
                        : IndexKeys.endOfPrefix(prefix);
        if (chosen[position] == 0 && plan.isBackward()) {
            to = prefix(position + 1);
        } else if (chosen[position] == 0) {
            from = IndexKeys.endOfPrefix(prefix(position + 1));
        }
        try (var entries = source.scan(from, to, plan.isBackward())) {
            if (!entries.next()) {
                return false;
            }
            var column = decoded.get(position);
            var key = new KeyDecoder.Source();
            key.begin(entries.key(), prefix.length);
            var _ = key.column(column.decoder(), column.isDescending());
            choices[position][0] = Arrays.copyOfRange(entries.key(), prefix.length, key.position());
            chosen[position] = 0;
            return true;
        }
    }

    /// Returns whether [#next] itself reads the index.
    boolean skipsColumns() {
        return !decoded.isEmpty();
    }

    /// Returns the keys to read behind each prefix, or null for all.
    @Nullable IndexRange range() {
        return range;
    }

    /// Returns whether each prefix is the whole key of a unique entry.
    boolean areWholeKeys() {
        if (readsAll
                || !keys.index().isAlwaysUnique()
                || choices.length < keys.index().parts().size()) {
            return false;
        }
        for (var key : plan.keys()) {
            if (key instanceof IndexCondition.NullTest || key instanceof IndexCondition.Skip) {
                return false;
            }
        }
        return true;
    }
}
