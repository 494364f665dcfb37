package dev.mainstay.sql.query;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.PastTable;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.kind.Copyable;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An entry of the range table (PostgreSQL's `RangeTblEntry`). `columns` has the column names in
/// attribute order; a dropped column has the empty name.
public sealed interface RangeEntry {

    String alias();

    List<String> columns();

    List<Integer> types();

    List<Integer> typmods();

    /// Returns false for OLD, NEW and EXCLUDED, whose columns need a qualified name.
    default boolean isInFrom() {
        return true;
    }

    /// A stored or a system table.
    ///
    /// @param relation 0 for a table of the past, so that no look-up finds today's in its place
    /// @param past the table of FOR SYSTEM_TIME AS OF, else null
    /// @param policies the conditions of row level security, which a row must pass before any other
    ///   condition may see it; null until they have been looked up. They call this table entry 1
    ///   and refer to nothing else in the query, so walks and rewrites of the query skip them
    record Table(
            int relation,
            boolean isOnly,
            String alias,
            List<String> columns,
            List<Integer> types,
            List<Integer> typmods,
            boolean isInFrom,
            @Nullable PastTable past,
            @Nullable List<Expr> policies)
            implements RangeEntry {

        public Table withPolicies(List<Expr> conditions) {
            return new Table(
                    relation, isOnly, alias, columns, types, typmods, isInFrom, past, conditions);
        }

        /// Returns the table's descriptor, or null if the catalog has none.
        public @Nullable Relation descriptor(CatalogView catalog) {
            return past == null ? catalog.relation(relation) : past.descriptor();
        }
    }

    /// A subquery, or a view (`view` is its oid, else 0).
    record Subquery(
            Query query,
            int view,
            boolean isLateral,
            String alias,
            List<String> columns,
            List<Integer> types,
            List<Integer> typmods)
            implements RangeEntry {}

    /// A join. Each column is an expression over the join's inputs; in a full join, a column that
    /// USING merges is a COALESCE. Vars may refer to these columns, and the planner replaces such
    /// Vars by `expressions`.
    @Copyable
    record Join(
            Query.JoinKind kind,
            String alias,
            List<String> columns,
            List<Integer> types,
            List<Integer> typmods,
            List<Expr> expressions,
            int mergedColumns)
            implements RangeEntry, RangeEntryJoinBuilder.With {}

    /// One function in FROM, or several with ROWS FROM. `widths` has each call's number of columns.
    ///
    /// @param ownNames the names that the functions know their columns by, whatever the aliases
    /// @param collations those that a column definition list names; 0 for the other columns
    @Copyable
    record Function(
            List<Expr> calls,
            List<Integer> widths,
            List<String> ownNames,
            boolean hasOrdinality,
            boolean isLateral,
            String alias,
            List<String> columns,
            List<Integer> types,
            List<Integer> typmods,
            List<Integer> collations)
            implements RangeEntry, RangeEntryFunctionBuilder.With {}

    record Values(
            List<List<Expr>> rows,
            boolean isLateral,
            String alias,
            List<String> columns,
            List<Integer> types,
            List<Integer> typmods)
            implements RangeEntry {}

    /// A reference to a [Query.Cte] of the query `levelsUp` levels further out. `isSelf` marks the
    /// recursive reference.
    @Copyable
    record CteReference(
            String name,
            int levelsUp,
            boolean isSelf,
            String alias,
            List<String> columns,
            List<Integer> types,
            List<Integer> typmods)
            implements RangeEntry, RangeEntryCteReferenceBuilder.With {}
}
