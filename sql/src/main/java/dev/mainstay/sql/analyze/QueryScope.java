package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.PreparableStmt.CommonTableExpr;
import dev.mainstay.sql.ast.WindowDef;
import dev.mainstay.sql.catalog.Relation;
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

/// One query level while it is analyzed: what names mean here, and what has been found so far.
final class QueryScope {

    final AnalysisState analysis;
    final @Nullable QueryScope parent;
    final Query query = new Query();

    /// What names can refer to.
    List<NamespaceItem> namespace = new ArrayList<>();

    /// The items of all entries of the range table, visible or not, in their order.
    final List<NamespaceItem> items = new ArrayList<>();

    /// How many columns `*` shows of an entry, where that is not all.
    final Map<Integer, Integer> starWidths = new HashMap<>();

    /// Common table expressions that can be referred to, by name.
    final Map<String, CteItem> ctes = new LinkedHashMap<>();

    /// [LocationStripper#hash] of the targets that clauses were compared with.
    final IdentityHashMap<Expr, Integer> targetHashes = new IdentityHashMap<>();

    /// Those of the same WITH that come later, for the hint of an error.
    List<CommonTableExpr> laterCtes = List.of();

    ExpressionKind kind = ExpressionKind.OTHER;

    /// Whether the item of FROM that is analyzed may look at those before it.
    boolean isLateral;

    /// What VALUE stands for in a domain's check.
    @Nullable Expr domainValue;

    /// Whether string literals in the result become text; INSERT and UNION know better.
    boolean resolvesUnknowns = true;

    /// The WITH item whose query this is, if it may refer to itself.
    @Nullable CteItem recursion;

    /// Where inside of a recursive item this is, if it must not refer to itself here.
    @Nullable String recursionBar;

    /// Windows as written, by their place in [Query#windows].
    final List<WindowDef> windows = new ArrayList<>();

    /// The table that INSERT, UPDATE or DELETE writes.
    @Nullable Relation target;

    @Nullable NamespaceItem targetItem;

    QueryScope(AnalysisState analysis, @Nullable QueryScope parent) {
        this.analysis = analysis;
        this.parent = parent;
    }

    /// The query so many levels outwards.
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

    /// The scope of a subquery.
    QueryScope child() {
        return new QueryScope(analysis, this);
    }

    /// Puts an entry into the range table, all of whose columns its alias names.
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

    /// As [#add], where columns stand for those of other entries.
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
