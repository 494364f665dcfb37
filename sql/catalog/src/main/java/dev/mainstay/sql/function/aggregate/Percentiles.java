package dev.mainstay.sql.function.aggregate;

import static dev.mainstay.sql.function.StrictArguments.float8;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.Aggregate;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.function.Fn;
import dev.mainstay.sql.type.ArrayCodec;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.Types;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The ordered-set aggregates `mode`, `percentile_disc` and `percentile_cont`. They receive sorted
/// input and ignore nulls.
final class Percentiles {

    private Percentiles() {}

    static void register(Builtins builtins) {
        builtins.aggregate(3984, Mode::new);
        for (int oid : new int[] {3972, 3978}) {
            builtins.aggregate(oid, call -> new Percentile(call, false));
        }
        for (int oid : new int[] {3974, 3976, 3980, 3982}) {
            builtins.aggregate(oid, call -> new Percentile(call, true));
        }
    }

    /// The state of `mode`, which finds the most frequent value. The first value wins a tie.
    private static final class Mode implements Aggregate.State {

        private final CallSite call;
        private @Nullable Object best;
        private long bestCount;
        private @Nullable Object last;
        private long lastCount;

        Mode(CallSite call) {
            this.call = call;
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            var value = arguments[0];
            if (value == null) {
                return;
            }
            lastCount = call.collatedType().codec().isEqual(last, value) ? lastCount + 1 : 1;
            last = lastCount == 1 ? value : last;
            if (lastCount > bestCount) {
                best = last;
                bestCount = lastCount;
            }
        }

        @Override
        public @Nullable Object result() {
            return best;
        }
    }

    private static final class Percentile implements Aggregate.State {

        private final CallSite call;
        private final boolean isContinuous;
        private final List<Object> values = new CheckedList<>();

        Percentile(CallSite call, boolean isContinuous) {
            this.call = call;
            this.isContinuous = isContinuous;
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            if (arguments[0] != null) {
                values.add(arguments[0]);
            }
        }

        @Override
        public @Nullable Object result() {
            throw new AssertionError("a percentile has a direct argument");
        }

        @Override
        public @Nullable Object result(@Nullable Object[] direct) {
            if (direct[0] == null) {
                return null;
            }
            if (!(direct[0] instanceof PgArray wanted)) {
                return at(float8(direct[0]));
            }
            if (values.isEmpty()) {
                return null;
            }
            @Nullable Object[] found = new @Nullable Object[wanted.elements().length];
            for (int i = 0; i < found.length; i++) {
                var element = wanted.elements()[i];
                found[i] = element == null ? null : at(float8(element));
            }
            var type = ((ArrayCodec) call.resultType().codec()).element();
            return new PgArray(type, wanted.lengths(), wanted.lowerBounds(), found);
        }

        private @Nullable Object at(double part) {
            if (!(part >= 0 && part <= 1)) {
                throw SqlErrors.numberOutOfRange(
                        "percentile value %s is not between 0 and 1"
                                .formatted(
                                        Types.get(Oids.FLOAT8)
                                                .codec()
                                                .format(part, Formats.DEFAULT)));
            }
            if (values.isEmpty()) {
                return null;
            }
            if (!isContinuous) {
                return values.get((int) Math.max(Math.ceil(part * values.size()), 1) - 1);
            }
            double place = part * (values.size() - 1);
            int below = (int) Math.floor(place);
            var low = values.get(below);
            return place == below ? low : between(low, values.get(below + 1), place - below);
        }

        /// Interpolates between two floats or two intervals.
        private @Nullable Object between(Object low, Object high, double part) {
            if (low instanceof Double from) {
                return from + part * ((double) high - from);
            }
            var distance = apply("interval_mi", high, low);
            return apply("interval_pl", apply("interval_mul", distance, part), low);
        }

        private @Nullable Object apply(String source, @Nullable Object a, @Nullable Object b) {
            if (Builtins.function(source) instanceof Fn.Two function) {
                return function.call(call, a, b);
            }
            throw SqlException.unsupported("function " + source);
        }

        @Override
        public long bytes() {
            return 64 + 32L * values.size();
        }
    }
}
