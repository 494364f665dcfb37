package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.PreparableStmt.CommonTableExpr;
import dev.mainstay.sql.ast.WindowDef;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.RangeEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The state of one query level during analysis: the names in scope, and the [Query] being built.
/// PostgreSQL: `ParseState`.
final class QueryScope {

    final AnalysisState analysis;
    final @Nullable QueryScope parent;
    final Query query = new Query();

    /// The items that names can currently refer to.
    List<NamespaceItem> namespace = new ArrayList<>();

    /// The item of each range table entry, visible or not, in order.
    final List<NamespaceItem> items = new ArrayList<>();

    /// How many columns `*` expands to, for the entries where it omits some.
    final Map<Integer, Integer> starWidths = new HashMap<>();

    /// Common table expressions that can be referred to, by name.
    final Map<String, CteItem> ctes = new LinkedHashMap<>();

    /// Caches [ExpressionEquality#hash] of the target expressions.
    final IdentityHashMap<Expr, Integer> targetHashes = new IdentityHashMap<>();

    /// The items of the current WITH that are not visible yet, for the hint of an error.
    List<CommonTableExpr> laterCtes = List.of();

    ExpressionKind kind = ExpressionKind.OTHER;

    /// Whether the FROM item being analyzed may refer to earlier items.
    boolean isLateral;

    /// What VALUE stands for in a domain's check.
    @Nullable Expr domainValue;

    /// Whether untyped literals in the result become text. Under INSERT and UNION they stay
    /// untyped, since the enclosing statement chooses their types.
    boolean resolvesUnknowns = true;

    /// The WITH RECURSIVE item whose query this is, or null.
    @Nullable CteItem recursion;

    /// The enclosing construct that forbids a recursive reference here, as errors name it; or null.
    @Nullable String recursionBarrier;

    /// The window definitions as written, in WINDOW and after OVER.
    final List<WindowDef> windows = new ArrayList<>();

    /// Set while RETURNING is analyzed.
    @Nullable ReturningAnalyzer returning;

    QueryScope(AnalysisState analysis, @Nullable QueryScope parent) {
        this.analysis = analysis;
        this.parent = parent;
    }

    /// Returns the scope that is `levels` levels further out.
    QueryScope up(int levels) {
        QueryScope found = this;
        for (int i = 0; i < levels; i++) {
            if (found.parent == null) {
                throw new AssertionError(levels);
            }
            found = found.parent;
        }
        return found;
    }

    /// Returns a new scope for a subquery.
    QueryScope child() {
        return new QueryScope(analysis, this);
    }

    /// Adds an entry to the range table, and returns an item that shows all its columns.
    ///
    /// @param relation see [NamespaceItem]
    NamespaceItem add(RangeEntry entry, int relation) {
        int place = query.range.size() + 1;
        int count = entry.columns().size();
        var columns = new ArrayList<NamespaceItem.Column>(count);
        for (int i = 0; i < count; i++) {
            columns.add(
                    new NamespaceItem.Column(
                            place, i + 1, entry.types().get(i), entry.typmods().get(i)));
        }
        return add(entry, relation, columns);
    }

    /// Adds an entry whose item refers to the given columns, which may belong to other entries.
    NamespaceItem add(RangeEntry entry, int relation, List<NamespaceItem.Column> columns) {
        query.range.add(entry);
        var item =
                new NamespaceItem(
                        entry.alias(),
                        query.range.size(),
                        entry,
                        relation,
                        entry.columns(),
                        columns,
                        true,
                        true,
                        false,
                        true);
        items.add(item);
        return item;
    }

    RangeEntry entry(int place) {
        return query.range.get(place - 1);
    }
}
