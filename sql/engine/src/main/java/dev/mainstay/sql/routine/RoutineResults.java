package dev.mainstay.sql.routine;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.execute.StatementMemory;
import dev.mainstay.sql.function.RowColumn;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.type.NamedTypes;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.TypeNames;
import dev.mainstay.sql.type.ValueSize;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result type of a routine, and the result of one call: a value, or with `isSet` a list of
/// values.
final class RoutineResults {

    final boolean isSet;
    final int type;
    private final PgType plain;

    /// The fields of the result rows; null for a scalar type, or a `record` of unknown shape.
    private final @Nullable NamedTypes row;

    /// Whether the fields are the OUT parameters.
    private final boolean isRowOfOutputs;

    private final StatementMemory memory;
    private final List<@Nullable Object> values = new ArrayList<>();
    private @Nullable Object value;

    RoutineResults(
            boolean isSet,
            PgType plain,
            @Nullable NamedTypes row,
            boolean isRowOfOutputs,
            StatementMemory memory) {
        this.isRowOfOutputs = isRowOfOutputs;
        this.isSet = isSet;
        this.plain = plain;
        this.type = plain.oid();
        this.row = row;
        this.memory = memory;
    }

    /// Returns an empty result of the same type, for another call.
    RoutineResults fresh(StatementMemory others) {
        return new RoutineResults(isSet, plain, row, isRowOfOutputs, others);
    }

    @Nullable NamedTypes row() {
        return row;
    }

    boolean isVoid() {
        return type == Oids.VOID;
    }

    /// Returns true if RETURN needs no value.
    boolean mayBeEmpty() {
        return isVoid() || type == Oids.EVENT_TRIGGER;
    }

    boolean isRow() {
        return row != null || type == Oids.RECORD || type == Oids.TRIGGER;
    }

    void set(@Nullable Object result) {
        value = result;
    }

    @Nullable Object value() {
        return value;
    }

    List<@Nullable Object> values() {
        return values;
    }

    void add(@Nullable Object next) {
        memory.reserve(ValueSize.of(next) + Long.BYTES);
        values.add(next);
    }

    /// Coerces the value of RETURN to the result type. The fields of a row must already have the
    /// right types.
    @Nullable Object coerceStrictly(Frame frame, @Nullable Object result, int from) {
        if (result instanceof PgRecord record
                && row != null
                && (record.typeOid() != type || type == Oids.RECORD)) {
            checkFields(
                    record.types(),
                    row,
                    "returned record type does not match expected record type");
        }
        return coerce(frame, result, from);
    }

    /// Checks a row that a SQL function returns as a whole for its OUT parameters or its column
    /// definition list. Of its fields, only string literals are converted.
    void checkAnonymousRow(@Nullable Object result) {
        if (result instanceof PgRecord record && row != null) {
            var message = "function return row and query-specified return row do not match";
            int given = RowTypes.count(record.types());
            if (given != RowTypes.count(row)) {
                throw mismatch(
                        message,
                        "Returned row contains %d attribute%s, but query expects %d."
                                .formatted(given, given == 1 ? "" : "s", RowTypes.count(row)));
            }
            var types = new ArrayList<>(record.withoutDropped().types());
            var wanted = row.stream().filter(field -> field.oid() != Oids.VOID).toList();
            for (int i = 0; i < types.size(); i++) {
                types.set(i, types.get(i).oid() == Oids.UNKNOWN ? wanted.get(i) : types.get(i));
            }
            checkFields(types, row, message);
        }
    }

    private static void checkFields(List<PgType> given, List<PgType> wanted, String message) {
        int next = 0;
        int place = 0;
        for (var type : wanted) {
            if (type.oid() == Oids.VOID) {
                continue;
            }
            place++;
            while (next < given.size() && given.get(next).oid() == Oids.VOID) {
                next++;
            }
            if (next < given.size() && given.get(next++).oid() != type.oid()) {
                throw mismatch(
                        message,
                        "Returned type %s does not match expected type %s in column %d."
                                .formatted(
                                        TypeNames.format(given.get(next - 1)),
                                        TypeNames.format(type),
                                        place));
            }
        }
    }

    /// Coerces a value of type `from` to the result type.
    @Nullable Object coerce(Frame frame, @Nullable Object result, int from) {
        if (result == null) {
            return plain.kind() == TypeKind.DOMAIN ? frame.checkDomain(null, type) : null;
        }
        if (!isRow()) {
            return frame.coerce(result, from, type, -1);
        }
        if (!(result instanceof PgRecord record)) {
            throw SqlErrors.typeMismatch(
                    "cannot return non-composite value from function returning composite type");
        }
        if (row == null || (record.typeOid() == type && type != Oids.RECORD)) {
            return record;
        }
        int given = RowTypes.count(record.types());
        if (given != RowTypes.count(row)) {
            throw mismatch(
                    "returned record type does not match expected record type",
                    "Number of returned columns (%d) does not match expected column count (%d)."
                            .formatted(given, RowTypes.count(row)));
        }
        return frame.coerceRow(record, row, type);
    }

    /// Checks that a query's columns match the result type, for RETURN QUERY.
    void check(List<RowColumn> columns) {
        if (row == null && type == Oids.RECORD) {
            return;
        }
        var wanted = new ArrayList<PgType>();
        if (row == null) {
            wanted.add(plain);
        } else {
            row.stream().filter(field -> field.oid() != Oids.VOID).forEach(wanted::add);
        }
        if (columns.size() != wanted.size()) {
            throw mismatch(
                    "structure of query does not match function result type",
                    "Number of returned columns (%d) does not match expected column count (%d)."
                            .formatted(columns.size(), wanted.size()));
        }
        for (int i = 0; i < wanted.size(); i++) {
            var given = columns.get(i).type();
            if (given.oid() != base(wanted.get(i))) {
                throw mismatch(
                        "structure of query does not match function result type",
                        "Returned type %s does not match expected type %s in column %d."
                                .formatted(
                                        TypeNames.format(given),
                                        TypeNames.format(wanted.get(i)),
                                        i + 1));
            }
        }
    }

    /// Returns a domain's base type, as which a query reports the column.
    private static int base(PgType type) {
        return type.kind() == TypeKind.DOMAIN ? type.base() : type.oid();
    }

    private static SqlException mismatch(String message, String detail) {
        return SqlErrors.typeMismatch(message).withDetail(detail);
    }

    /// Converts a row of a query to an element of the result set.
    ///
    /// @param columns the query's columns, which have passed [#check]
    @Nullable Object element(Frame frame, NamedTypes columns, @Nullable Object[] fields) {
        return isRow()
                ? coerce(frame, RowTypes.record(columns, fields.clone()), Oids.RECORD)
                : coerce(frame, fields[0], columns.getFirst().oid());
    }

    /// Returns the values of the OUT parameters as the result.
    @Nullable Object ofOutputs(Frame frame) {
        var outputs = frame.code.outputs();
        if (outputs.size() == 1 && !isRowOfOutputs) {
            var only = frame.get(outputs.getFirst());
            return type == Oids.RECORD ? coerceStrictly(frame, only, type) : only;
        }
        @Nullable Object[] fields = new @Nullable Object[outputs.size()];
        for (int i = 0; i < fields.length; i++) {
            fields[i] = frame.get(outputs.get(i));
        }
        return row == null ? null : new PgRecord(type, row, fields);
    }
}
