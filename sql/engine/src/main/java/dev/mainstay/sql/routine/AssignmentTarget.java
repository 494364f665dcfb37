package dev.mainstay.sql.routine;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.Expression.AIndirection;
import dev.mainstay.sql.ast.Expression.ColumnRef;
import dev.mainstay.sql.ast.Expression.Indirection;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.parse.Parser;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.NamedTypes;
import dev.mainstay.sql.type.PgRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The target of an assignment: a variable, a field of a variable, or a nested field or element.
final class AssignmentTarget {

    /// Computes the new value of the variable or field that holds a nested target. The other
    /// components are what its analysis has relied on.
    record CompiledStore(
            Evaluator evaluator,
            Expr container,
            long epoch,
            List<Integer> path,
            Map<Integer, NamedTypes> shapes) {}

    private final String text;
    private final VariableScope names;
    private final VariableSlot slot;

    /// The field of the variable's row that is assigned, or null.
    private final @Nullable String field;

    /// The further subscripts and fields, after the variable or its field.
    private final List<Indirection> steps;

    private AssignmentTarget(
            String text,
            VariableScope names,
            VariableSlot slot,
            @Nullable String field,
            List<Indirection> steps) {
        this.text = text;
        this.names = names;
        this.slot = slot;
        this.field = field;
        this.steps = steps;
    }

    static AssignmentTarget of(String text, VariableScope names) {
        Expression written = Parser.parseExpression(text);
        List<Indirection> steps = List.of();
        if (written instanceof AIndirection(var inner, var behind)) {
            written = inner;
            steps = behind;
        }
        if (!(written instanceof ColumnRef reference)) {
            if (written instanceof Expression.ParamRef parameter) {
                var slot = names.slot("$" + parameter.number());
                if (slot != null) {
                    return new AssignmentTarget(text, names, slot, null, steps);
                }
            }
            throw unknown(text, text);
        }
        var found = names.find(reference.fields());
        if (found == null) {
            throw unknown(reference.fields().getFirst(), text);
        }
        if (found.slot().isConstant()) {
            throw new SqlException(
                            SqlState.ERROR_IN_ASSIGNMENT,
                            "variable \"" + found.slot().name() + "\" is declared CONSTANT")
                    .placedAt(1, text);
        }
        var fields = reference.fields();
        var rest = new ArrayList<Indirection>();
        for (int i = found.length() + 1; i < fields.size(); i++) {
            rest.add(new Indirection.Field(fields.get(i)));
        }
        rest.addAll(steps);
        var field = fields.size() > found.length() ? fields.get(found.length()) : null;
        return new AssignmentTarget(text, names, found.slot(), field, rest);
    }

    private static SqlException unknown(String name, String text) {
        return SqlErrors.syntax("\"" + name + "\" is not a known variable").placedAt(1, text);
    }

    static AssignmentTarget of(VariableSlot slot, VariableScope names) {
        return new AssignmentTarget(slot.name(), names, slot, null, List.of());
    }

    VariableSlot slot() {
        return slot;
    }

    /// Returns true if the target has a subscript or a nested field.
    boolean isNested() {
        return !steps.isEmpty();
    }

    /// Returns true if the target is a whole scalar variable.
    boolean isScalar(Frame frame) {
        return isWhole() && !takesRow(frame);
    }

    /// Returns true if the target is a whole variable.
    boolean isWhole() {
        return field == null && steps.isEmpty();
    }

    /// Returns true if the target is a whole variable of a row type.
    boolean takesRow(Frame frame) {
        return isWhole() && (slot.isRecord() || RowTypes.of(frame.catalog(), slot.type()) != null);
    }

    /// Assigns a value of type `type`, and coerces it to the target's type.
    void set(Frame frame, @Nullable Object value, int type) {
        if (!steps.isEmpty()) {
            var seen = new RecordShapes(names, frame.values, false);
            store(frame, compile(frame, seen, new Expr.Const(type, -1, value, 0)));
        } else if (field != null) {
            setField(frame, field, value, type);
        } else if (!slot.isRecord()) {
            frame.set(slot, value, type);
        } else if (value == null || value instanceof PgRecord) {
            frame.set(slot, value instanceof PgRecord row ? named(frame, row) : null);
        } else {
            throw SqlErrors.typeMismatch("cannot assign non-composite value to a record variable");
        }
    }

    /// Returns the row with field names, so that the routine can refer to its fields.
    private static PgRecord named(Frame frame, PgRecord row) {
        if (row.types() instanceof NamedTypes) {
            return row;
        }
        var known = RowTypes.of(frame.catalog(), row.typeOid());
        if (known != null && known.size() == row.types().size()) {
            return new PgRecord(row.typeOid(), known, row.fields());
        }
        var fields = new ArrayList<String>();
        for (int i = 1; i <= row.types().size(); i++) {
            fields.add("f" + i);
        }
        return new PgRecord(row.typeOid(), NamedTypes.of(fields, row.types()), row.fields());
    }

    private void setField(Frame frame, String name, @Nullable Object value, int type) {
        var row = row(frame);
        int at = fieldIndex(row, name);
        @Nullable Object[] fields = row.fields().clone();
        int wanted = row.types().get(at).oid();
        int typmod = RowTypes.typmod(frame.catalog(), row, at);
        fields[at] = frame.coerce(value, type == 0 ? wanted : type, wanted, typmod);
        var changed = new PgRecord(row.typeOid(), row.types(), fields);
        frame.set(slot, frame.checkDomain(changed, slot.type()));
    }

    private int fieldIndex(PgRecord row, String name) {
        int at = row.names().indexOf(name);
        if (at < 0) {
            throw SqlErrors.undefinedColumn(
                    "record \"%s\" has no field \"%s\"".formatted(slot.name(), name));
        }
        return at;
    }

    private PgRecord row(Frame frame) {
        var type = RowTypes.of(frame.catalog(), slot.type());
        if (frame.get(slot) instanceof PgRecord row) {
            return row.types() instanceof NamedTypes || type == null
                    ? row
                    : new PgRecord(row.typeOid(), type, row.fields());
        }
        if (type == null) {
            throw RecordShapes.unassigned(slot);
        }
        return new PgRecord(
                RowTypes.base(frame.catalog(), slot.type()),
                type,
                new @Nullable Object[type.size()]);
    }

    /// Assigns the value of an expression to an element or a nested field of the variable.
    void store(Frame frame, RoutineExpression formula) {
        var compiled = frame.stores.get(this);
        if (compiled == null || !isCurrent(frame, compiled)) {
            var plain = formula.plain();
            var seen = new RecordShapes(names, frame.values, false);
            var simple = plain == null ? null : frame.analyzer(seen).analyzeUncoerced(plain);
            if (simple == null) {
                var value = formula.value(frame);
                set(frame, value, formula.type());
                return;
            }
            compiled = compile(frame, seen, simple);
            frame.stores.put(this, compiled);
        }
        store(frame, compiled);
    }

    private void store(Frame frame, CompiledStore compiled) {
        var value = compiled.evaluator.value(Evaluator.NO_ROW, Evaluator.NO_ROW);
        if (field == null) {
            frame.set(slot, value);
        } else {
            setField(frame, field, value, compiled.container.type());
        }
    }

    private boolean isCurrent(Frame frame, CompiledStore compiled) {
        var catalog = frame.catalog();
        return compiled.epoch == catalog.epoch()
                && compiled.path.equals(catalog.searchPath())
                && RecordShapes.stillMatch(compiled.shapes, frame.values)
                && (field == null || compiled.container.equals(container(frame)));
    }

    private CompiledStore compile(Frame frame, RecordShapes seen, Expr value) {
        var container = container(frame);
        var whole = frame.analyzer(seen).store(container, text, steps, value);
        var catalog = frame.catalog();
        return new CompiledStore(
                RoutineExpression.compile(whole, frame),
                container,
                catalog.epoch(),
                catalog.searchPath(),
                seen.used());
    }

    private Expr container(Frame frame) {
        var variable = new Expr.Param(slot.number(), false, slot.type(), slot.typmod(), 0);
        if (field == null) {
            return variable;
        }
        var row = row(frame);
        int at = fieldIndex(row, field);
        return new Expr.Field(variable, at + 1, row.types().get(at).oid(), -1, 0);
    }
}
