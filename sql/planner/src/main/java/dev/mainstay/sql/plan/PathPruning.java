package dev.mainstay.sql.plan;

import dev.mainstay.sql.plan.tree.Plan;
import java.util.List;

/// Drops paths that are in no respect better than another. PostgreSQL's counterpart is `add_path`.
final class PathPruning {

    static final double FUZZ_FACTOR = 1.01;

    /// A path that costs twice as much in total must save more than this at startup, a few seeks.
    private static final double STARTUP_FUZZ = 0.25;

    private PathPruning() {}

    static void prune(List<Path> paths) {
        for (int i = 0; i < paths.size(); i++) {
            for (int j = 0; j < paths.size(); j++) {
                if (i != j && isWorse(paths.get(i), paths.get(j), i > j)) {
                    paths.remove(i--);
                    break;
                }
            }
        }
    }

    /// Returns whether an existing path dominates one with these properties, so that it need not be
    /// built.
    static boolean isDominated(
            List<Path> paths,
            double startup,
            double total,
            long requiredOuter,
            List<Path.Order> order) {
        for (var other : paths) {
            if (other.cost().total() <= total * FUZZ_FACTOR
                    && startsAsSoon(other.cost(), startup, total)
                    && TableSets.contains(requiredOuter, other.requiredOuter())
                    && SortOrders.satisfies(other.order(), order)) {
                return true;
            }
        }
        return false;
    }

    private static boolean startsAsSoon(Plan.Cost rival, double startup, double total) {
        return rival.startup()
                <= startup * FUZZ_FACTOR + (total > 2 * rival.total() ? STARTUP_FUZZ : 0);
    }

    /// Adds a path unless another dominates it, and drops the paths that it dominates.
    static void add(List<Path> paths, Path path) {
        for (var other : paths) {
            if (isWorse(path, other, true)) {
                return;
            }
        }
        paths.removeIf(other -> isWorse(other, path, false));
        paths.add(path);
    }

    /// @param isLater whether `path` loses a tie
    private static boolean isWorse(Path path, Path other, boolean isLater) {
        var cost = path.cost();
        var least = other.cost();
        return TableSets.contains(path.requiredOuter(), other.requiredOuter())
                && least.total() <= cost.total() * FUZZ_FACTOR
                && startsAsSoon(least, cost.startup(), cost.total())
                && least.rows() <= cost.rows() * FUZZ_FACTOR
                && SortOrders.satisfies(other.order(), path.order())
                && (isLater
                        || least.total() * FUZZ_FACTOR < cost.total()
                        || least.startup() * FUZZ_FACTOR < cost.startup()
                        || !SortOrders.satisfies(path.order(), other.order())
                        || path.requiredOuter() != other.requiredOuter());
    }
}
