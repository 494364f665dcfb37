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

    NameScope(QueryLevel level, Query query, @Nullable NameScope parent, int offset) {
        this.level = level;
        this.query = query;
        this.parent = parent;
        this.offset = offset;
    }

    NameScope up(int levels) {
        var scope = this;
        for (int i = 0; i < levels; i++) {
            if (scope.parent == null) {
                throw new IllegalStateException("no query around the outermost one");
            }
            scope = scope.parent;
        }
        return scope;
    }
}
