package dev.mainstay.sql.routine;

import dev.mainstay.sql.access.AccessControl;
import dev.mainstay.sql.analyze.Analyzer;
import dev.mainstay.sql.analyze.AnalyzerContext;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.NamedTypes;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.PgType;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// One invocation of a routine: the values of its variables, and its current statement.
final class Frame implements AutoCloseable, CallStack.Entry {

    final RoutineHost host;
    final CompiledRoutine code;
    final @Nullable Object[] values;

    /// The compiled evaluator of each [RoutineExpression], by the expression's number.
    final @Nullable Evaluator[] evaluators;

    /// The analysis from which each of the `evaluators` was compiled.
    final @Nullable Expr[] analyses;

    /// The assignments to elements and nested fields that have run in this frame.
    final Map<AssignmentTarget, AssignmentTarget.CompiledStore> stores = new HashMap<>();

    /// The label of the EXIT or CONTINUE in progress.
    @Nullable String label;

    /// The error that the enclosing exception handler has caught.
    @Nullable SqlException handled;

    RoutineResults results;

    /// ROW_COUNT of the last SQL statement.
    long rowCount;

    /// The current statement; if null, `line` and `place` describe the position. Line 0 is unknown.
    private @Nullable RoutineStep step;

    private int line;
    private String place = "";

    /// The SQL that the current statement is running.
    private @Nullable String currentSql;

    private @Nullable Execution execution;
    private final Map<Conversion, Converter> converters = new HashMap<>();

    private record Conversion(int from, int to, int typmod) {}

    /// A compiled cast, which reads its input from `cell`.
    private record Converter(@Nullable Object[] cell, Evaluator evaluator, Execution execution) {}

    Frame(RoutineHost host, CompiledRoutine code, RoutineResults results) {
        this.host = host;
        this.code = code;
        this.results = results;
        values = new @Nullable Object[code.slots()];
        evaluators = new @Nullable Evaluator[code.expressions()];
        analyses = new @Nullable Expr[code.expressions()];
        step = code.body();
    }

    /// Resets the frame for another invocation.
    void begin(RoutineResults next) {
        results = next;
        Arrays.fill(values, null);
        label = null;
        handled = null;
        rowCount = 0;
        step = code.body();
    }

    CatalogView catalog() {
        return host.env().catalog();
    }

    /// Records the current statement, for error contexts.
    void at(RoutineStep present) {
        step = present;
        currentSql = null;
    }

    /// Records the SQL that the current statement runs, for error contexts.
    void setCurrentSql(String text) {
        currentSql = text;
    }

    @Override
    public String where(boolean isInner) {
        return isInner && currentSql != null
                ? "SQL statement \"" + currentSql + "\"\n" + where()
                : where();
    }

    /// Records a position outside any statement.
    ///
    /// @param wanted for example `during statement block local variable initialization`
    void at(int present, String wanted) {
        step = null;
        line = present;
        place = wanted;
    }

    /// Returns the current position as a line of an error context.
    String where() {
        var present = step;
        var text = "PL/pgSQL function " + code.name();
        if (present != null) {
            return text + " line " + present.line + " at " + present.title();
        }
        return line == 0 ? text + place : text + " line " + line + " " + place;
    }

    Execution execution() {
        var known = execution;
        if (known == null) {
            known = host.execution(values);
            known.varyArguments();
            execution = known;
        }
        return known;
    }

    @Nullable Object get(VariableSlot slot) {
        return values[slot.number() - 1];
    }

    /// Stores a value that already has the variable's type.
    void set(VariableSlot slot, @Nullable Object value) {
        if (value == null && slot.isNotNull()) {
            throw SqlErrors.nullNotAllowed(
                    "null value cannot be assigned to variable \"%s\" declared NOT NULL"
                            .formatted(slot.name()));
        }
        values[slot.number() - 1] = value;
    }

    /// Coerces a value of type `type` to the variable's type, and stores it.
    void set(VariableSlot slot, @Nullable Object value, int type) {
        set(slot, coerce(value, type, slot.type(), slot.typmod()));
    }

    /// Coerces a value by an assignment cast, or else through text.
    @Nullable Object coerce(@Nullable Object value, int from, int to, int typmod) {
        if (from == to && typmod < 0) {
            return value;
        }
        var row = RowTypes.of(catalog(), to);
        if (row != null && value instanceof PgRecord record) {
            return coerceRow(record, row, to);
        }
        return convert(value, new Conversion(from, to, typmod));
    }

    /// Checks a value of the base type against the constraints of `type`, if that is a domain, and
    /// returns the value.
    @Nullable Object checkDomain(@Nullable Object value, int type) {
        int base = RowTypes.base(catalog(), type);
        return base == type ? value : convert(value, new Conversion(base, type, -1));
    }

    private @Nullable Object convert(@Nullable Object value, Conversion conversion) {
        var converter = converters.computeIfAbsent(conversion, this::converter);
        converter.cell[0] = value;
        return converter.evaluator.value(Evaluator.NO_ROW, Evaluator.NO_ROW);
    }

    private Converter converter(Conversion conversion) {
        var expression = conversion(conversion);
        @Nullable Object[] cell = new @Nullable Object[1];
        var running = host.execution(cell);
        running.varyArguments();
        return new Converter(cell, Evaluators.compile(expression, running), running);
    }

    /// Coerces a row to `type`, whose fields are `wanted`. Every row that a routine puts into a
    /// variable or a result of a row type passes through here, so that its fields obey the declared
    /// type modifiers and domains.
    PgRecord coerceRow(PgRecord record, NamedTypes wanted, int type) {
        int base = RowTypes.base(catalog(), type);
        boolean fits = record.typeOid() == base && base != Oids.RECORD;
        var fitted =
                fits
                        ? record
                        : new PgRecord(
                                base,
                                wanted,
                                coerceFields(
                                        RowTypes.inShapeOf(catalog(), record, wanted, base),
                                        wanted));
        checkDomain(fitted, type);
        return fitted;
    }

    /// Coerces each field. Missing fields become null, and surplus fields are dropped.
    private @Nullable Object[] coerceFields(PgRecord record, NamedTypes wanted) {
        @Nullable Object[] fields = new @Nullable Object[wanted.size()];
        int next = 0;
        for (int i = 0; i < fields.length; i++) {
            int to = wanted.get(i).oid();
            while (next < record.fields().length && record.isDropped(next)) {
                next++;
            }
            if (to != Oids.VOID && next < record.fields().length) {
                int from = record.types().get(next).oid();
                boolean hasTypmod =
                        from == to && RowTypes.knownTypmod(record, next) == wanted.typmod(i);
                fields[i] =
                        coerce(
                                record.fields()[next++],
                                from,
                                to,
                                hasTypmod ? -1 : wanted.typmod(i));
            } else {
                checkDomain(null, to);
            }
        }
        return fields;
    }

    Analyzer analyzer(@Nullable RecordShapes shapes) {
        return new Analyzer(
                new AnalyzerContext(catalog(), host.env().formats(), code.parameterTypes(), shapes)
                        .withSchemas(schema ->
                                AccessControl.checkSchema(host.env(), catalog(), schema)));
    }

    /// Analyzes a cast of `$1`.
    private Expr conversion(Conversion wanted) {
        // An untyped literal in a row counts as text.
        int from = wanted.from == Oids.UNKNOWN ? Oids.TEXT : wanted.from;
        var context = new AnalyzerContext(catalog(), host.env().formats(), List.of(from), null);
        return new Analyzer(context).conversion(from, wanted.to, wanted.typmod);
    }

    Evaluator compile(Expr expression) {
        return Evaluators.compile(expression, execution());
    }

    PgType type(int oid) {
        return RowTypes.type(catalog(), oid);
    }

    /// Returns the value's text output, or null.
    @Nullable String text(@Nullable Object value, int type) {
        return value == null ? null : type(type).codec().format(value, host.env().formats());
    }

    @Override
    public void close() {
        if (execution != null) {
            execution.close();
        }
        converters.values().forEach(converter -> converter.execution.close());
    }
}
