package dev.mainstay.sql.routine;

import dev.mainstay.sql.analyze.VariableResolver;
import dev.mainstay.sql.ast.BlockStep.VariableConflict;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.type.NamedTypes;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Resolves variables for one analysis, using their current values. It records which fields of
/// `record` variables the analysis saw, since the result is valid only while those stay the same.
final class RecordShapes implements VariableResolver {

    private final VariableScope names;
    private final @Nullable Object[] values;
    private final boolean columnsWin;
    private final Map<Integer, NamedTypes> used = new HashMap<>();

    RecordShapes(VariableScope names, @Nullable Object[] values, boolean columnsWin) {
        this.names = names;
        this.values = values;
        this.columnsWin = columnsWin;
    }

    Map<Integer, NamedTypes> used() {
        return used.isEmpty() ? Map.of() : used;
    }

    /// Returns true if the records still have the fields that an analysis saw.
    static boolean stillMatch(Map<Integer, NamedTypes> used, @Nullable Object[] values) {
        for (var shape : used.entrySet()) {
            if (!(values[shape.getKey() - 1] instanceof PgRecord row)
                    || !shape.getValue().equals(row.types())) {
                return false;
            }
        }
        return true;
    }

    @Override
    public @Nullable Variable find(List<String> wanted) {
        var found = names.find(wanted);
        if (found == null) {
            return null;
        }
        if (found.slot().isRecord()
                && wanted.size() > found.length()
                && !(values[found.slot().number() - 1] instanceof PgRecord)) {
            throw unassigned(found.slot());
        }
        boolean hasType =
                found.slot().isRecord()
                        && values[found.slot().number() - 1] instanceof PgRecord row
                        && row.typeOid() != Oids.RECORD
                        && fields(found.slot().number()) != null;
        return hasType ? typed(found) : found.variable();
    }

    /// Returns a `record` variable with the composite type of the row that it holds now.
    private Variable typed(VariableScope.Found found) {
        int number = found.slot().number();
        int type = values[number - 1] instanceof PgRecord row ? row.typeOid() : Oids.RECORD;
        return new Variable(number, type, -1, found.length());
    }

    static SqlException unassigned(VariableSlot slot) {
        return SqlErrors.wrongState("record \"" + slot.name() + "\" is not assigned yet")
                .withDetail("The tuple structure of a not-yet-assigned record is indeterminate.");
    }

    @Override
    public @Nullable NamedTypes fields(int number) {
        if (values[number - 1] instanceof PgRecord row && row.types() instanceof NamedTypes types) {
            used.put(number, types);
            return types;
        }
        return null;
    }

    @Override
    public VariableConflict conflict() {
        return columnsWin ? VariableConflict.COLUMN : names.conflict();
    }

    @Override
    public boolean isStoredSql() {
        return names.isStoredSql();
    }

    @Override
    public int collation(int number) {
        return names.collations().of(number);
    }
}
