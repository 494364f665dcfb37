package dev.mainstay.sql.plan;

import dev.mainstay.sql.query.Query;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Resolves the column and CTE references of one query. A reference counts enclosing queries
/// outwards. When the planner merges a query into the enclosing one, both keep their scopes but
/// share one [QueryLevel]; PostgreSQL renumbers the `Var`s instead.
final class NameScope {

    final QueryLevel level;
    final Query query;
    final @Nullable NameScope parent;

    /// Added to a range entry's number in the query, this yields its number in the level.
    final int offset;

    /// The plans of the common table expressions that are computed once, by name.
    final Map<String, Integer> ctePlans = new HashMap<>();

    /// The common table expressions that are inlined, by name.
    final Map<String, Query> inlined = new HashMap<>();

    /// The id of each recursive CTE's union, which its self-reference reads.
    final Map<String, Integer> workTables = new HashMap<>();

    /// Whether references pass this scope without counting it: see [#aroundPart].
    private boolean isSkipped;

    NameScope(QueryLevel level, Query query, @Nullable NameScope parent, int offset) {
        this.level = level;
        this.query = query;
        this.offset = offset;
        var whole = parent != null && parent.isSkipped ? parent.parent : null;
        this.parent = whole == null ? parent : whole.parent;
        if (whole != null) {
            ctePlans.putAll(whole.ctePlans);
            inlined.putAll(whole.inlined);
            workTables.putAll(whole.workTables);
        }
    }

    /// Returns the scope around a part of this query that [WideJoins] plans as a subquery. The part
    /// was written in this query, so it has the same CTEs and the same enclosing queries.
    NameScope aroundPart() {
        var around = new NameScope(level, query, this, offset);
        around.isSkipped = true;
        return around;
    }

    NameScope up(int levels) {
        var scope = this;
        // Neither a skipped scope counts, nor the whole query, which is its parent.
        for (int i = isSkipped ? -2 : 0; i < levels; i++) {
            if (scope.parent == null) {
                throw new IllegalStateException("no query around the outermost one");
            }
            scope = scope.parent;
        }
        return scope;
    }
}
