package dev.mainstay.sql.plan;

import dev.mainstay.sql.query.Query;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The names that the expressions of one query refer to. The queries of a statement are nested, and
/// an expression counts outwards; when the planner merges a query into the one around it, both keep
/// their scopes, but then these belong to the same [QueryLevel].
final class NameScope {

    final QueryLevel level;
    final Query query;
    final @Nullable NameScope parent;

    /// What is added to a range entry's number in the query to have its number in the level.
    final int offset;

    /// The plans of the common table expressions that are computed once, by name.
    final Map<String, Integer> ctePlans = new HashMap<>();

    /// Those that stand where they are read.
    final Map<String, Query> inlined = new HashMap<>();

    /// What a recursive one reads while it is computed: the number of its union.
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
