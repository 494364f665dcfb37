package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.kind.FrameExclusion;
import org.jspecify.annotations.Nullable;

/// The window functions that return a value from another row.
final class WindowValueFunctions {

    private WindowValueFunctions() {}

    /// @param source the function's `prosrc` in PostgreSQL
    static @Nullable WindowFunction of(
            String source, Evaluator[] arguments, WindowPartition partition, WindowFrame frame) {
        return switch (source) {
            case "window_lag", "window_lag_with_offset", "window_lag_with_offset_and_default" ->
                    new Neighbour(arguments, partition, -1);
            case "window_lead", "window_lead_with_offset", "window_lead_with_offset_and_default" ->
                    new Neighbour(arguments, partition, 1);
            case "window_first_value", "window_last_value", "window_nth_value" ->
                    new InFrame(source, arguments, partition, frame);
            default -> null;
        };
    }

    static boolean isInFrame(@Nullable WindowFunction function) {
        return function instanceof InFrame;
    }

    /// `lag` and `lead`.
    private record Neighbour(Evaluator[] arguments, WindowPartition partition, int sign)
            implements WindowFunction {

        @Override
        public @Nullable Object value(long row) {
            var present = partition.row(row);
            long distance = 1;
            if (arguments.length > 1) {
                if (!(arguments[1].value(present, Evaluator.NO_ROW) instanceof Integer given)) {
                    return null;
                }
                distance = given;
            }
            long other = row + sign * distance;
            if (partition.has(other)) {
                return arguments[0].value(partition.row(other), Evaluator.NO_ROW);
            }
            return arguments.length > 2 ? arguments[2].value(present, Evaluator.NO_ROW) : null;
        }

        /// An explicit offset can reach any row.
        @Override
        public long needsFrom(long row) {
            return arguments.length > 1 ? 0 : row;
        }
    }

    /// `first_value`, `last_value` and `nth_value`.
    private record InFrame(
            String source, Evaluator[] arguments, WindowPartition partition, WindowFrame frame)
            implements WindowFunction {

        @Override
        public @Nullable Object value(long row) {
            long found =
                    switch (source) {
                        case "window_first_value" -> nth(1);
                        case "window_last_value" -> last();
                        default -> nth(number(row));
                    };
            return found < 0 ? null : arguments[0].value(partition.row(found), Evaluator.NO_ROW);
        }

        /// Returns the second argument, or 0 for NULL.
        private int number(long row) {
            if (!(arguments[1].value(partition.row(row), Evaluator.NO_ROW) instanceof Integer n)) {
                return 0;
            }
            if (n <= 0) {
                throw new SqlException(
                        SqlState.INVALID_ARGUMENT_FOR_NTH_VALUE,
                        "argument of nth_value must be greater than zero");
            }
            return n;
        }

        private long nth(int number) {
            if (number == 0) {
                return -1;
            }
            if (frame.exclusion() == FrameExclusion.NO_OTHERS) {
                long at = frame.start() + number - 1;
                return at < frame.end() ? at : -1;
            }
            int left = number;
            for (long at = frame.start(); at < frame.end(); at++) {
                if (!frame.isExcluded(at) && --left == 0) {
                    return at;
                }
            }
            return -1;
        }

        private long last() {
            for (long at = frame.end() - 1; at >= frame.start(); at--) {
                if (!frame.isExcluded(at)) {
                    return at;
                }
            }
            return -1;
        }

        @Override
        public long needsFrom(long row) {
            return Math.min(frame.start(), row);
        }
    }
}
