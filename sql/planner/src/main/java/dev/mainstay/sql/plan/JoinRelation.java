package dev.mainstay.sql.plan;

import java.util.ArrayList;
import java.util.List;

/// A set of joined tables with the paths that are worth keeping. PostgreSQL's counterpart is the
/// `RelOptInfo` of a join relation.
final class JoinRelation {

    final long tables;
    final double rows;
    final List<Path> paths = new ArrayList<>();

    JoinRelation(long tables, double rows) {
        this.tables = tables;
        this.rows = rows;
    }

    /// Returns the paths without those that were kept only for their order.
    List<Path> unorderedChoices() {
        if (!hasOrder()) {
            return paths;
        }
        var choices = new ArrayList<Path>(paths.size());
        for (var path : paths) {
            if (path.order().isEmpty()
                    || paths.stream().noneMatch(other -> isCheaper(other, path))) {
                choices.add(path);
            }
        }
        return choices;
    }

    private static boolean isCheaper(Path rival, Path ordered) {
        return rival.requiredOuter() == 0
                && rival.cost().total() < ordered.cost().total()
                && rival.cost().startup() <= ordered.cost().startup();
    }

    boolean hasOrder() {
        return paths.stream().anyMatch(path -> !path.order().isEmpty());
    }

    /// Returns the cheapest unparameterized path, or null.
    @org.jspecify.annotations.Nullable
    Path cheapest() {
        Path best = null;
        for (var path : paths) {
            if (path.requiredOuter() == 0
                    && (best == null || path.cost().total() < best.cost().total())) {
                best = path;
            }
        }
        return best;
    }
}
