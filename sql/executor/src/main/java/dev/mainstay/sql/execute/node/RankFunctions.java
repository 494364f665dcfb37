package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.execute.Evaluator;
import org.jspecify.annotations.Nullable;

/// The window functions that rank a row within its partition.
final class RankFunctions {

    private RankFunctions() {}

    @FunctionalInterface
    private interface Place {
        @Nullable Object of(long row);
    }

    /// A function that needs no row before the current one.
    private record Ranking(Place place) implements WindowFunction {

        @Override
        public @Nullable Object value(long row) {
            return place.of(row);
        }

        @Override
        public long needsFrom(long row) {
            return row;
        }
    }

    /// @param source the function's `prosrc` in PostgreSQL
    static @Nullable WindowFunction of(
            String source, Evaluator[] arguments, WindowPartition partition, PeerGroup peers) {
        return switch (source) {
            case "window_row_number" -> new Ranking(row -> row + 1);
            case "window_rank" -> new Ranking(_ -> peers.start() + 1);
            case "window_dense_rank" -> new Ranking(_ -> peers.number() + 1);
            case "window_percent_rank" ->
                    new Ranking(_ ->
                            partition.size() <= 1
                                    ? 0.0
                                    : (double) peers.start() / (partition.size() - 1));
            case "window_cume_dist" -> new Ranking(_ -> (double) peers.end() / partition.size());
            case "window_ntile" -> new Tiles(arguments[0], partition);
            default -> null;
        };
    }

    /// `ntile`: buckets whose sizes differ by at most one, larger ones first.
    private static final class Tiles implements WindowFunction {

        private final Evaluator argument;
        private final WindowPartition partition;
        private @Nullable Integer count;

        Tiles(Evaluator argument, WindowPartition partition) {
            this.argument = argument;
            this.partition = partition;
        }

        @Override
        public @Nullable Object value(long row) {
            if (row == 0) {
                count = (Integer) argument.value(partition.row(0), Evaluator.NO_ROW);
            }
            if (count == null) {
                return null;
            }
            if (count <= 0) {
                throw new SqlException(
                        SqlState.INVALID_ARGUMENT_FOR_NTILE,
                        "argument of ntile must be greater than zero");
            }
            long size = partition.size() / count;
            long larger = partition.size() % count;
            long inLarger = larger * (size + 1);
            return (int)
                    (1 + (row < inLarger ? row / (size + 1) : larger + (row - inLarger) / size));
        }

        @Override
        public long needsFrom(long row) {
            return row;
        }
    }
}
