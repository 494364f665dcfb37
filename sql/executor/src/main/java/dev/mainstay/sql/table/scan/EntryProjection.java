package dev.mainstay.sql.table.scan;

import dev.mainstay.sql.plan.EntryColumns;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.row.KeyDecoder;
import dev.mainstay.sql.table.layout.IncludedValues;
import dev.mainstay.sql.table.layout.IndexKeys;
import dev.mainstay.sql.table.layout.TableLayout;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decodes the columns that a scan wants from an entry of a secondary index. The columns that the
/// entry lacks are null. Belongs to one thread.
final class EntryProjection {

    private final int rows;
    private final KeyDecoder.Source source = new KeyDecoder.Source();
    private final KeyColumns ofIndex;
    private final KeyColumns ofRowKey;

    /// The position of the row's key in the output, or -1.
    private final int rowKeyPosition;

    private final @Nullable Object[] output;

    /// Null if the scan cannot use the included values.
    private final @Nullable IncludedValues included;

    /// For each column of the output that only the included values have, its position among them;
    /// else -1.
    private final int[] includedPositions;

    private final boolean needsIncluded;

    /// The leading columns of a key, each with its position in the output or -1.
    private record KeyColumns(List<EntryColumns.Column> columns, int[] targets) {}

    /// @param rows the table's storage number
    EntryProjection(
            EntryColumns available, @Nullable IncludedValues included, int rows, int[] wanted) {
        this.included = included;
        includedPositions =
                Arrays.stream(wanted)
                        .map(column ->
                                EntryColumns.position(available.ofIndex(), column) < 0
                                                && EntryColumns.position(
                                                                available.ofRowKey(), column)
                                                        < 0
                                        ? available.stored().indexOf(column)
                                        : -1)
                        .toArray();
        needsIncluded = Arrays.stream(includedPositions).anyMatch(position -> position >= 0);
        this.rows = rows;
        output = new @Nullable Object[wanted.length];
        ofIndex = columns(available.ofIndex(), wanted);
        ofRowKey = columns(available.ofRowKey(), wanted);
        rowKeyPosition = Arrays.stream(wanted).boxed().toList().indexOf(Plan.ROW_KEY);
    }

    private static KeyColumns columns(List<EntryColumns.Column> columns, int[] wanted) {
        int[] targets = new int[columns.size()];
        Arrays.fill(targets, -1);
        int count = 0;
        for (int i = 0; i < wanted.length; i++) {
            int position = EntryColumns.position(columns, wanted[i]);
            if (position >= 0) {
                targets[position] = i;
                count = Math.max(count, position + 1);
            }
        }
        return new KeyColumns(columns, Arrays.copyOf(targets, count));
    }

    /// Decodes an entry, or returns null if it lacks its included values. The returned array is
    /// reused for the next entry.
    @Nullable Object @Nullable [] of(byte[] key, byte[] value, int offset) {
        if (needsIncluded) {
            int begin = IndexKeys.includedOffset(value, offset);
            if (included == null || begin < 0) {
                return null;
            }
            for (int i = 0; i < output.length; i++) {
                if (includedPositions[i] >= 0) {
                    output[i] = included.decode(value, begin, includedPositions[i]);
                }
            }
        }
        source.begin(key, TableLayout.PREFIX_BYTES);
        decode(ofIndex);
        if (ofRowKey.targets.length > 0) {
            IndexKeys.beginAtRowKey(source, key, value, offset);
            decode(ofRowKey);
        }
        if (rowKeyPosition >= 0) {
            output[rowKeyPosition] = IndexKeys.rowKey(rows, key, value, offset);
        }
        return output;
    }

    private void decode(KeyColumns leading) {
        for (int i = 0; i < leading.targets.length; i++) {
            var column = leading.columns.get(i);
            var value = source.column(column.decoder(), column.isDescending());
            if (leading.targets[i] >= 0) {
                output[leading.targets[i]] = value;
            }
        }
    }
}
