package dev.mainstay.sql.function.array;

import static dev.mainstay.sql.function.StrictArguments.array;
import static dev.mainstay.sql.function.StrictArguments.bool;
import static dev.mainstay.sql.function.StrictArguments.int4;
import static dev.mainstay.sql.function.StrictArguments.integer;
import static dev.mainstay.sql.function.StrictArguments.numeric;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.type.Numeric;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.SpilledElements;
import dev.mainstay.sql.type.Types;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// The set-returning functions `generate_series`, `unnest` and `generate_subscripts`.
public final class SeriesFunctions {

    private SeriesFunctions() {}

    public static void register(Builtins builtins) {
        for (var suffix : new String[] {"", "_step"}) {
            builtins.rows("generate_series" + suffix + "_int4", (_, a) -> integers(a, v -> (int) v))
                    .rows("generate_series" + suffix + "_int8", (_, a) -> integers(a, v -> v))
                    .rows("generate_series" + suffix + "_numeric", (_, a) -> numerics(a));
        }
        builtins.rows("array_unnest", (_, a) -> unnest(array(a[0])))
                .rows(
                        "generate_subscripts",
                        (_, a) -> subscripts(array(a[0]), int4(a[1]), bool(a[2])))
                .rows(
                        "generate_subscripts_nodir",
                        (_, a) -> subscripts(array(a[0]), int4(a[1]), false))
                .rows("#13208", (_, a) -> numbered(array(a[0])));
    }

    private static Iterator<@Nullable Object> unnest(PgArray array) {
        @Nullable Object[] elements = array.elements();
        return elements.length == 1 && elements[0] instanceof SpilledElements spilled
                ? spilled.iterator()
                : Arrays.asList(elements).iterator();
    }

    /// Implements `information_schema._pg_expandarray`: returns each element with its position,
    /// counted from 1.
    private static Iterator<@Nullable Object> numbered(PgArray array) {
        var types = List.of(array.elementType(), Types.get(Oids.INT4));
        var rows = new CheckedList<@Nullable Object>();
        for (var element : array.elements()) {
            @Nullable Object[] fields = {element, rows.size() + 1};
            rows.add(new PgRecord(Oids.RECORD, types, fields));
        }
        return rows.iterator();
    }

    private static Iterator<@Nullable Object> integers(
            @Nullable Object[] arguments, LongFunction<Object> box) {
        long step = arguments.length > 2 ? integer(arguments[2]) : 1;
        if (step == 0) {
            throw SqlErrors.invalidParameter("step size cannot equal zero");
        }
        return new Numbers(integer(arguments[0]), integer(arguments[1]), step, box);
    }

    /// An integer series that stops without overflowing its type.
    private static final class Numbers implements Iterator<@Nullable Object> {

        private final long stop;
        private final long step;
        private final LongFunction<Object> box;
        private long next;
        private boolean hasNext;

        Numbers(long start, long stop, long step, LongFunction<Object> box) {
            this.next = start;
            this.stop = stop;
            this.step = step;
            this.box = box;
            this.hasNext = isInside(start);
        }

        private boolean isInside(long value) {
            return step > 0 ? value <= stop : value >= stop;
        }

        @Override
        public boolean hasNext() {
            return hasNext;
        }

        @Override
        public Object next() {
            if (!hasNext) {
                throw new NoSuchElementException();
            }
            long value = next;
            next = value + step;
            boolean isOver = ((value ^ next) & (step ^ next)) < 0;
            hasNext = !isOver && isInside(next);
            return box.apply(value);
        }
    }

    private static Iterator<@Nullable Object> numerics(@Nullable Object[] arguments) {
        var start = finite(numeric(arguments[0]), "start value");
        var stop = finite(numeric(arguments[1]), "stop value");
        var step = arguments.length > 2 ? finite(numeric(arguments[2]), "step size") : Numeric.ONE;
        if (step.signum() == 0) {
            throw SqlErrors.invalidParameter("step size cannot equal zero");
        }
        return new NumericSeries(start, stop, step);
    }

    private static final class NumericSeries implements Iterator<@Nullable Object> {

        private final Numeric stop;
        private final Numeric step;
        private @Nullable Numeric next;

        NumericSeries(Numeric start, Numeric stop, Numeric step) {
            this.stop = stop;
            this.step = step;
            next = start;
        }

        @Override
        public boolean hasNext() {
            return next != null
                    && (step.signum() > 0 ? next.compareTo(stop) <= 0 : next.compareTo(stop) >= 0);
        }

        @Override
        public Object next() {
            var value = next;
            if (value == null || !hasNext()) {
                throw new NoSuchElementException();
            }
            try {
                next = value.add(step);
            } catch (SqlException _) {
                // The next number overflows, so it lies beyond the stop.
                next = null;
            }
            return value;
        }
    }

    private static Numeric finite(Numeric value, String what) {
        if (!value.isFinite()) {
            throw SqlErrors.invalidParameter(
                    what + " cannot be " + (value.isNaN() ? "NaN" : "infinity"));
        }
        return value;
    }

    private static Iterator<@Nullable Object> subscripts(
            PgArray array, int dimension, boolean isReversed) {
        if (dimension < 1 || dimension > array.dimensions()) {
            return Collections.emptyIterator();
        }
        long first = array.lowerBounds()[dimension - 1];
        long last = first + array.lengths()[dimension - 1] - 1;
        return isReversed
                ? new Numbers(last, first, -1, v -> (int) v)
                : new Numbers(first, last, 1, v -> (int) v);
    }
}
