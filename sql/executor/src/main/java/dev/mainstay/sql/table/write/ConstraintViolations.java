package dev.mainstay.sql.table.write;

import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.access.AccessControl;
import dev.mainstay.sql.catalog.CatalogView.Namespace;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.ColumnMap;
import dev.mainstay.sql.catalog.Constraint;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.error.ValueErrors;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.kind.TriggerEvent;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.row.LargeValue;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.TextSlices;
import dev.mainstay.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Builds the errors for violated constraints of one table. Drivers read the names from the error's
/// fields; people and some libraries read them from its text.
public final class ConstraintViolations {

    private static final int FIELD_LENGTH_MAX = 64;

    private final TableLayout layout;
    private final Relation table;
    private final Execution execution;
    private Function<@Nullable Object[], @Nullable String> shownRow = this::ownRow;

    public ConstraintViolations(TableLayout layout, Execution execution) {
        this.layout = layout;
        this.table = layout.table();
        this.execution = execution;
    }

    SqlException notNull(Column column, @Nullable Object[] row) {
        return ValueErrors.nullInColumn(column.name(), table.name())
                .withDetail(failingRow(row))
                .aboutColumns(columnNames())
                .about(schema(), table.name(), column.name(), null, null);
    }

    /// Returns the error for NULLs that ALTER TABLE finds in existing rows.
    public SqlException hasNulls(Column column) {
        return new SqlException(
                        SqlState.NOT_NULL_VIOLATION,
                        "column \"%s\" of relation \"%s\" contains null values"
                                .formatted(column.name(), table.name()))
                .about(schema(), table.name(), column.name(), null, null);
    }

    SqlException check(Constraint constraint, @Nullable Object[] row) {
        return new SqlException(
                        SqlState.CHECK_VIOLATION,
                        "new row for relation \"%s\" violates check constraint \"%s\""
                                .formatted(table.name(), constraint.name()))
                .withDetail(failingRow(row))
                .aboutColumns(columnNames())
                .about(schema(), table.name(), null, null, constraint.name());
    }

    SqlException checkOption(Query.CheckKind kind, String name, @Nullable Object[] row) {
        var policy =
                " row violates row-level security policy"
                        + (name.isEmpty() ? "" : " \"" + name + "\"");
        return switch (kind) {
            case VIEW ->
                    new SqlException(
                                    SqlState.WITH_CHECK_OPTION_VIOLATION,
                                    "new row violates check option for view \"" + name + "\"")
                            .withDetail(failingRow(row))
                            .aboutColumns(columnNames());
            case INSERTED_ROW, UPDATED_ROW -> denied("new" + policy);
            case CONFLICTING_ROW -> denied("new" + policy + " (USING expression)");
            case MERGE_UPDATE, MERGE_DELETE -> denied("target" + policy + " (USING expression)");
        };
    }

    private SqlException denied(String violation) {
        return SqlErrors.denied(violation + " for table \"" + table.name() + "\"");
    }

    /// @param partition this table or one of its ancestors
    public SqlException partition(Relation partition, @Nullable Object[] row) {
        return new SqlException(
                        SqlState.CHECK_VIOLATION,
                        "new row for relation \"%s\" violates partition constraint"
                                .formatted(partition.name()))
                .withDetail(failingRow(row))
                .aboutColumns(columnNames())
                .about(schema(), partition.name(), null, null, null);
    }

    /// Returns the error for a routed row that a BEFORE trigger has put outside its partition.
    SqlException movedByTrigger(@Nullable Object[] row) {
        var inherited =
                table.triggers().stream()
                        .filter(trigger ->
                                trigger.isBefore()
                                        && trigger.events().contains(TriggerEvent.INSERT)
                                        && table.inheritance().parentPart(trigger.oid()) != 0)
                        .findFirst();
        return inherited.isEmpty()
                ? partition(table, row)
                : SqlErrors.notSupported(
                                "moving row to another partition during a BEFORE FOR EACH ROW"
                                        + " trigger is not supported")
                        .withDetail(
                                "Before executing trigger \"%s\", the row was to be in partition \"%s.%s\"."
                                        .formatted(inherited.get().name(), schema(), table.name()));
    }

    /// @param partitioned this table or a descendant, which has no partition for the key
    SqlException noPartition(Relation partitioned, @Nullable Object[] key) {
        var parts = requireNonNull(partitioned.inheritance().key()).parts();
        var shown =
                parts.stream()
                        .map(part ->
                                part.column() == 0
                                        ? 0
                                        : requireNonNull(
                                                        table.column(
                                                                partitioned
                                                                        .column(part.column())
                                                                        .name()))
                                                .number())
                        .toList();
        return new SqlException(
                        SqlState.CHECK_VIOLATION,
                        "no partition of relation \"%s\" found for row"
                                .formatted(partitioned.name()))
                .withDetail(
                        mayShow(shown)
                                ? "Partition key of the failing row contains %s."
                                        .formatted(key(partitioned, parts, key, " = "))
                                : null)
                .about(schema(), partitioned.name(), null, null, null);
    }

    SqlException duplicate(Index index, @Nullable Object[] values) {
        return new SqlException(
                        SqlState.UNIQUE_VIOLATION,
                        "duplicate key value violates unique constraint \"%s\""
                                .formatted(index.name()))
                .withDetail(
                        mayShow(index.parts().stream().map(Index.Part::column).toList())
                                ? "Key %s already exists.".formatted(key(index, values))
                                : null)
                .aboutColumns(columnNames())
                .about(schema(), table.name(), null, null, index.name());
    }

    /// Returns the error for a duplicate that is found while a unique index is built.
    public SqlException duplicateInBuild(Index index, @Nullable Object[] values) {
        return new SqlException(
                        SqlState.UNIQUE_VIOLATION,
                        "could not create unique index \"%s\"".formatted(index.name()))
                .withDetail(
                        mayShow(index.parts().stream().map(Index.Part::column).toList())
                                ? "Key %s is duplicated.".formatted(key(index, values))
                                : "Duplicate keys exist.")
                .about(schema(), table.name(), null, null, index.name());
    }

    /// Returns the error for a deferrable constraint that ON CONFLICT would use as an arbiter.
    SqlException noArbiter(Index index) {
        return SqlErrors.wrongState(
                        "ON CONFLICT does not support deferrable unique constraints/exclusion"
                                + " constraints as arbiters")
                .about(schema(), table.name(), null, null, index.name());
    }

    /// Returns the error for two rows that an exclusion constraint forbids.
    ///
    /// @param isInBuild whether both rows are older than the constraint
    SqlException excluded(
            Index index, @Nullable Object[] values, @Nullable Object[] others, boolean isInBuild) {
        var message =
                isInBuild
                        ? "could not create exclusion constraint \""
                        : "conflicting key value violates exclusion constraint \"";
        var other = isInBuild ? "key" : "existing key";
        return new SqlException(SqlState.EXCLUSION_VIOLATION, message + index.name() + "\"")
                .withDetail(
                        mayShow(index.parts().stream().map(Index.Part::column).toList())
                                ? "Key %s conflicts with %s %s."
                                        .formatted(key(index, values), other, key(index, others))
                                : isInBuild
                                        ? "Key conflicts exist."
                                        : "Key conflicts with existing key.")
                .aboutColumns(columnNames())
                .about(schema(), table.name(), null, null, index.name());
    }

    /// Returns the error for an empty range in the last column of a temporal key.
    SqlException emptyPeriod(Index index) {
        return new SqlException(
                SqlState.CHECK_VIOLATION,
                "empty WITHOUT OVERLAPS value found in column \"%s\" in relation \"%s\""
                        .formatted(
                                table.column(index.parts().getLast().column()).name(),
                                table.name()));
    }

    /// Formats an index key as `(a, b)=(1, 2)`.
    private String key(Index index, @Nullable Object[] values) {
        return key(table, index.parts(), values, "=");
    }

    private String key(
            Relation owner, List<Index.Part> parts, @Nullable Object[] values, String equals) {
        var names = new ArrayList<String>();
        var types = new ArrayList<PgType>();
        for (var part : parts) {
            var expression = part.expression();
            names.add(
                    expression == null
                            ? owner.column(part.column()).name()
                            : execution.env().engine().storedSql().key(expression, owner, true));
            types.add(execution.type(part.type()));
        }
        return "(%s)%s(%s)"
                .formatted(String.join(", ", names), equals, texts(types, values, false));
    }

    /// Returns whether the current role may read these columns. An error must not reveal others.
    private boolean mayShow(List<Integer> columns) {
        int role = execution.env().session().identity().currentRole();
        return AccessControl.mayRead(execution.catalog(), role, table, columns);
    }

    /// Formats the referencing or referenced columns of a foreign key as `Key (a)=(1)`.
    String key(List<Integer> columns, @Nullable Object[] values) {
        if (!mayShow(columns)) {
            return "Key";
        }
        var names = columns.stream().map(number -> table.column(number).name()).toList();
        var types = columns.stream().map(number -> layout.types().get(number - 1)).toList();
        return "Key (%s)=(%s)".formatted(String.join(", ", names), texts(types, values, false));
    }

    /// Shows the rows of a partition or inheritance child with the columns, and by the privileges,
    /// of the table that the statement names.
    void showRowsAs(ConstraintViolations named, ColumnMap columns) {
        shownRow = row -> named.ownRow(columns.toParent(row));
    }

    Stream<String> columnNames() {
        return table.columns().stream().map(Column::name);
    }

    private @Nullable String failingRow(@Nullable Object[] row) {
        return shownRow.apply(row);
    }

    private @Nullable String ownRow(@Nullable Object[] row) {
        var names = new ArrayList<String>();
        var types = new ArrayList<PgType>();
        var values = new ArrayList<@Nullable Object>();
        for (var column : table.columns()) {
            if (!column.isDropped() && mayShow(List.of(column.number()))) {
                names.add(column.name());
                types.add(
                        column.isVirtual()
                                ? Types.get(Oids.TEXT)
                                : layout.types().get(column.number() - 1));
                values.add(
                        column.isVirtual()
                                ? "virtual"
                                : LargeValue.resolve(row[column.number() - 1]));
            }
        }
        var shown = texts(types, values.toArray(), true);
        if (mayShow(List.of(0))) {
            return "Failing row contains (%s).".formatted(shown);
        }
        return names.isEmpty()
                ? null
                : "Failing row contains (%s) = (%s).".formatted(String.join(", ", names), shown);
    }

    private String texts(List<PgType> types, @Nullable Object[] values, boolean isCut) {
        var texts = new ArrayList<String>();
        for (int i = 0; i < types.size(); i++) {
            var value = values[i];
            var text = value == null ? "null" : text(types.get(i), value, isCut);
            texts.add(
                    isCut && text.length() > FIELD_LENGTH_MAX
                            ? text.substring(0, FIELD_LENGTH_MAX) + "..."
                            : text);
        }
        return String.join(", ", texts);
    }

    /// Formats a value, or only the beginning of a large value that will be cut.
    private String text(PgType type, Object value, boolean isCut) {
        var slices = isCut ? TextSlices.of(type, value, execution.formats()) : null;
        return slices == null
                ? type.codec().format(value, execution.formats())
                : slices.get().findFirst().orElseThrow();
    }

    public String schema() {
        Namespace namespace = execution.catalog().namespace(table.namespace());
        return Objects.requireNonNull(namespace, "a table without a schema").name();
    }
}
