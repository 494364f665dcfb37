package dev.mainstay.sql.routine;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.TypeNames;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// FOREACH over an array's elements.
final class ArrayLoop extends Loop {

    private final List<AssignmentTarget> targets;

    /// The number of dimensions of each slice; 0 for single elements.
    private final int slice;

    private final RoutineExpression array;
    private final VariableSlot found;

    ArrayLoop(
            @Nullable String label,
            List<AssignmentTarget> targets,
            int slice,
            RoutineExpression array,
            VariableSlot found,
            RoutineStep steps,
            int line) {
        super(label, steps, line);
        this.targets = targets;
        this.slice = slice;
        this.array = array;
        this.found = found;
    }

    @Override
    String title() {
        return "FOREACH over array";
    }

    @Override
    ControlFlow run(Frame frame) {
        var value = array.value(frame);
        if (value == null) {
            throw SqlErrors.nullNotAllowed("FOREACH expression must not be null");
        }
        if (!(value instanceof PgArray elements)) {
            throw SqlErrors.typeMismatch(
                    "FOREACH expression must yield an array, not type "
                            + TypeNames.format(frame.type(array.type())));
        }
        boolean hasRun = false;
        ControlFlow flow = null;
        int type = slice == 0 ? elements.elementType().oid() : array.type();
        for (var element : parts(frame, elements)) {
            if (targets.size() == 1) {
                targets.getFirst().set(frame, element, type);
            } else {
                spread(frame, element);
            }
            flow = iterate(frame);
            hasRun = true;
            if (flow != null) {
                break;
            }
        }
        if (flow != ControlFlow.RETURN) {
            frame.set(found, hasRun);
        }
        return flow == null ? ControlFlow.NEXT : flow;
    }

    /// Assigns the fields of a row to the targets, one each.
    private void spread(Frame frame, @Nullable Object element) {
        if (element != null && !(element instanceof PgRecord)) {
            throw SqlErrors.typeMismatch("cannot assign non-composite value to a record variable");
        }
        for (int i = 0; i < targets.size(); i++) {
            boolean isThere = element instanceof PgRecord row && i < row.fields().length;
            var target = targets.get(i);
            if (isThere && element instanceof PgRecord row) {
                target.set(frame, row.fields()[i], row.types().get(i).oid());
            } else {
                target.set(frame, null, target.isWhole() ? target.slot().type() : 0);
            }
        }
    }

    private List<@Nullable Object> parts(Frame frame, PgArray whole) {
        var target = targets.getFirst();
        int dimensions = whole.dimensions();
        if (slice > dimensions) {
            throw SqlErrors.arraySubscript(
                    "slice dimension (%d) is out of the valid range 0..%d"
                            .formatted(slice, dimensions));
        }
        boolean isArray = frame.type(target.slot().type()).isArray();
        if (targets.size() == 1
                && target.isWhole()
                && !target.slot().isRecord()
                && isArray != slice > 0) {
            throw SqlErrors.typeMismatch(
                    slice > 0
                            ? "FOREACH ... SLICE loop variable must be of an array type"
                            : "FOREACH loop variable must not be of an array type");
        }
        if (slice == 0) {
            return Arrays.asList(whole.elements());
        }
        var lengths = Arrays.copyOfRange(whole.lengths(), dimensions - slice, dimensions);
        var bounds = Arrays.copyOfRange(whole.lowerBounds(), dimensions - slice, dimensions);
        int size = 1;
        for (int length : lengths) {
            size *= length;
        }
        var parts = new ArrayList<@Nullable Object>();
        for (int from = 0; from < whole.elements().length; from += size) {
            @Nullable Object[] part = Arrays.copyOfRange(whole.elements(), from, from + size);
            parts.add(new PgArray(whole.elementType(), lengths, bounds, part));
        }
        return parts;
    }
}
