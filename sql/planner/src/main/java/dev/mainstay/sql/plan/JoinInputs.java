package dev.mainstay.sql.plan;

import java.util.Comparator;
import java.util.List;

/// Limits the parameterized paths from which a join is built. Among many tables with one key, each
/// can be looked up from every other, and a join would try all pairs of these lookups.
final class JoinInputs {

    /// This number, divided by the number of tables, is how many lookups a side contributes.
    private static final int LOOKUPS_BUDGET = 200;

    /// The estimated rows of each table, by the position of its bit.
    private final double[] rows = new double[Long.SIZE];

    private final int lookupsMax;

    JoinInputs(List<JoinRelation> tables) {
        tables.forEach(table -> rows[Long.numberOfTrailingZeros(table.tables)] = table.rows);
        lookupsMax = LOOKUPS_BUDGET / tables.size();
    }

    /// Returns a side with all paths that need no table outside the join, and the most promising
    /// others.
    ///
    /// @param joined the tables of both sides
    /// @param sources see [JoinRules#sources]
    JoinRelation limited(JoinRelation side, long joined, long sources) {
        // A side with a LATERAL reference may need any of its paths.
        if (side.paths.size() <= lookupsMax || side.cheapest() == null) {
            return side;
        }
        var limited = new JoinRelation(side.tables, side.rows);
        side.paths.stream()
                .filter(path -> TableSets.contains(joined, path.requiredOuter()))
                .forEach(limited.paths::add);
        side.paths.stream()
                .filter(path -> !TableSets.contains(joined, path.requiredOuter()))
                .sorted(
                        Comparator.comparing((Path path) ->
                                        !TableSets.contains(joined | sources, path.requiredOuter()))
                                .thenComparingDouble(this::costOfAllRuns))
                .limit(lookupsMax)
                .forEach(limited.paths::add);
        return limited;
    }

    private double costOfAllRuns(Path path) {
        double cost = path.cost().total();
        for (long rest = path.requiredOuter(); rest != 0; rest &= rest - 1) {
            cost *= rows[Long.numberOfTrailingZeros(rest)];
        }
        return cost;
    }
}
