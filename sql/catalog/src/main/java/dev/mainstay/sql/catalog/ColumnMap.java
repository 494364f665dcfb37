package dev.mainstay.sql.catalog;

import dev.mainstay.sql.error.SqlErrors;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/// Matches the columns of a parent with those of a descendant, by name. The descendant may have
/// them in another order, and may have dropped or further ones. PostgreSQL's `AttrMap`.
public final class ColumnMap {
    private final Relation parent;
    private final Relation child;

    /// The child's number for each of the parent's columns, 0 for a dropped one. Null if the
    /// numbers are the same and the rows equally wide.
    private final int @Nullable [] numbers;

    private ColumnMap(Relation parent, Relation child, int @Nullable [] numbers) {
        this.parent = parent;
        this.child = child;
        this.numbers = numbers;
    }

    public static ColumnMap identity(Relation table) {
        return new ColumnMap(table, table, null);
    }

    /// Throws 40001 if the columns do not match, as when a fixed snapshot is older than the rewrite
    /// of the child.
    public static ColumnMap of(Relation parent, Relation child) {
        int[] numbers = new int[parent.columns().size()];
        boolean isSame = numbers.length == child.columns().size();
        for (var column : parent.columns()) {
            var own =
                    column.number() <= child.columns().size()
                            ? child.column(column.number())
                            : null;
            if (column.isDropped()) {
                isSame &= own != null && own.isDropped();
                continue;
            }
            if (own == null || own.isDropped() || !own.name().equals(column.name())) {
                own = child.column(column.name());
                isSame = false;
            }
            if (own == null || own.type() != column.type()) {
                throw SqlErrors.serializationFailure(
                        "could not serialize access due to a change of table \"%s\""
                                .formatted(child.name()));
            }
            numbers[column.number() - 1] = own.number();
        }
        return new ColumnMap(parent, child, isSame ? null : numbers);
    }

    public boolean isIdentity() {
        return numbers == null;
    }

    /// Returns the child's number of a column. System columns and 0 stay as they are.
    public int inChild(int column) {
        return numbers == null || column <= 0 ? column : numbers[column - 1];
    }

    public List<Integer> inChild(List<Integer> columns) {
        return columns.stream().map(this::inChild).toList();
    }

    public int[] inChild(int[] columns) {
        return numbers == null ? columns : Arrays.stream(columns).map(this::inChild).toArray();
    }

    /// Returns a row of the parent with the child's columns; the same array if nothing differs.
    public @Nullable Object[] toChild(@Nullable Object[] row) {
        if (numbers == null) {
            return row;
        }
        @Nullable Object[] own = new @Nullable Object[child.columns().size()];
        for (int i = 0; i < numbers.length; i++) {
            if (numbers[i] != 0) {
                own[numbers[i] - 1] = row[i];
            }
        }
        return own;
    }

    /// Returns a row of the child with the parent's columns; the same array if nothing differs.
    public @Nullable Object[] toParent(@Nullable Object[] own) {
        if (numbers == null) {
            return own;
        }
        @Nullable Object[] row = new @Nullable Object[numbers.length];
        for (int i = 0; i < numbers.length; i++) {
            row[i] = numbers[i] == 0 ? null : own[numbers[i] - 1];
        }
        return row;
    }

    /// Returns a descriptor of the child in which the parent's columns have the parent's numbers,
    /// and further columns follow. The planner matches a query on the parent with its indexes.
    public Relation renumberedChild() {
        if (numbers == null) {
            return child;
        }
        var columns = new ArrayList<>(parent.columns());
        int[] moved = new int[child.columns().size() + 1];
        for (int i = 0; i < numbers.length; i++) {
            moved[numbers[i]] = numbers[i] == 0 ? 0 : i + 1;
        }
        for (var c : child.columns()) {
            if (moved[c.number()] == 0 && !c.isDropped()) {
                moved[c.number()] = columns.size() + 1;
                columns.add(c.withNumber(columns.size() + 1));
            }
        }
        var indexes =
                child.indexes().stream()
                        .map(index -> renumbered(index, column -> moved[column]))
                        .toList();
        // Rules and bounds name the columns by their old numbers.
        return child.with()
                .columns(columns)
                .indexes(indexes)
                .constraints(List.of())
                .references(List.of())
                .triggers(List.of())
                .inheritance(Inheritance.NONE)
                .build();
    }

    /// Returns the same index for a table whose columns have other numbers.
    public static Index renumbered(Index i, IntUnaryOperator numbers) {
        return i.withParts(
                        i.parts().stream()
                                .map(part ->
                                        part.column() == 0
                                                ? part
                                                : part.withSource(
                                                        numbers.applyAsInt(part.column()), null))
                                .toList())
                .withIncluded(i.included().stream().map(numbers::applyAsInt).toList());
    }
}
