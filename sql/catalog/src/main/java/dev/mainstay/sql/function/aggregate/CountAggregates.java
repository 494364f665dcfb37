package dev.mainstay.sql.function.aggregate;

import static dev.mainstay.sql.function.StrictArguments.bool;
import static dev.mainstay.sql.function.StrictArguments.integer;

import dev.mainstay.sql.function.Aggregate;
import dev.mainstay.sql.function.Builtins;
import org.jspecify.annotations.Nullable;

/// `count`, `bool_and` and `bool_or`.
final class CountAggregates {

    private CountAggregates() {}

    static void register(Builtins builtins) {
        builtins.aggregate(2803, _ -> new Count())
                .aggregate(2147, _ -> new Count())
                .aggregate(2818, _ -> new Count())
                .aggregate(2517, _ -> new Truth(true))
                .aggregate(2519, _ -> new Truth(true))
                .aggregate(2518, _ -> new Truth(false));
    }

    private static final class Count implements Aggregate.Combinable {
        private long count;

        @Override
        public @Nullable Object[] partial() {
            return new Object[] {count};
        }

        @Override
        public void combine(@Nullable Object[] partial) {
            count += integer(partial[0]);
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            count++;
        }

        @Override
        public Object result() {
            return count;
        }

        @Override
        public boolean remove(@Nullable Object[] arguments) {
            count--;
            return true;
        }
    }

    /// The state of `bool_and` and `bool_or`.
    private static final class Truth implements Aggregate.Combinable {

        private final boolean isAll;
        private long count;
        private long trueCount;

        Truth(boolean isAll) {
            this.isAll = isAll;
        }

        @Override
        public @Nullable Object[] partial() {
            return new Object[] {count, trueCount};
        }

        @Override
        public void combine(@Nullable Object[] partial) {
            count += integer(partial[0]);
            trueCount += integer(partial[1]);
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            count++;
            trueCount += bool(arguments[0]) ? 1 : 0;
        }

        @Override
        public @Nullable Object result() {
            return count == 0 ? null : (Object) (isAll ? trueCount == count : trueCount > 0);
        }

        @Override
        public boolean remove(@Nullable Object[] arguments) {
            count--;
            trueCount -= bool(arguments[0]) ? 1 : 0;
            return true;
        }
    }
}
