package dev.mainstay.sql.plan;

import java.util.ArrayList;
import java.util.List;

/// Some tables joined, with the ways to do it that are worth keeping.
final class JoinRelation {

    final long tables;
    final double rows;
    final List<Path> paths = new ArrayList<>();

    JoinRelation(long tables, double rows) {
        this.tables = tables;
        this.rows = rows;
    }

    /// The cheapest way that needs no other table's row, or null.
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
