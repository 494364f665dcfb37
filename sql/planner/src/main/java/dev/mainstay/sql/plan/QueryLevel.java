package dev.mainstay.sql.plan;

import dev.mainstay.sql.access.SecurityBarriers;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.RangeEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A query that gets a plan of its own, together with the subqueries merged into it: their combined
/// range table, and the parameters it receives from enclosing levels. PostgreSQL's `PlannerInfo`.
final class QueryLevel {

    private static final int FIRST_PLACEHOLDER = 1 << 20;

    final PlannerState planning;
    final @Nullable QueryLevel parent;
    final NameScope scope;

    private final List<Member> members = new ArrayList<>();
    private final Map<Outer, Expr.Param> outer = new LinkedHashMap<>();

    /// A cache of the expressions that columns of joins and merged subqueries stand for.
    private final Map<Long, Expr> computed = new HashMap<>();

    /// The entry that each bit of a table set stands for.
    private final List<Integer> tables = new ArrayList<>();

    /// The join tree of each join and merged subquery, by entry.
    private final Map<Integer, JoinTree> trees = new HashMap<>();

    /// The trees of the joins whose whole row an outer join can null, by entry.
    private final Map<Integer, JoinTree> nullableJoins = new HashMap<>();

    private final Map<Integer, Merged> merged = new HashMap<>();
    private final List<Placeholder> placeholders = new ArrayList<>();

    /// Conditions on the result that the enclosing level offers to this one.
    List<PushedCondition> pushed = List.of();

    /// Whether some of `pushed` may come from outside a `security_barrier` view.
    boolean isBehindBarrier;

    /// The positions of the result columns that the enclosing level needs, or null for all.
    @Nullable Set<Integer> wanted;

    /// The orders that the enclosing level could use. Each key is the [Expr.Slot] of a result
    /// column.
    List<List<Expr.SortKey>> wantedOrders = List.of();

    /// About how many of the first rows are read, or null if all may be: see [NearestPaths]. A
    /// subquery in FROM begins with the value of the enclosing level.
    @Nullable Expr leadingRows;

    final SortOrders orders = new SortOrders();
    final WideJoins wideJoins = new WideJoins(this);

    final PolicyConditions policies = new PolicyConditions(this);
    final VirtualColumnValues virtualColumns = new VirtualColumnValues(this);

    /// The estimated number of distinct values in the columns of subqueries.
    final Map<Expr, Double> distinctValues = new HashMap<>();

    /// The statistics of the expressions that the indexes of the level's tables have.
    final Map<Expr, Statistics.Column> expressionStatistics = new HashMap<>();

    /// The statistics objects of the level's tables.
    final List<GroupEstimates.Keyed> statisticsObjects = new ArrayList<>(0);

    /// By entry, the statistics of a parent's children, or of the one child that is being planned.
    final Map<Integer, Statistics.Table> childStatistics = new HashMap<>();

    /// Whether two runs with the same parameters may produce different rows.
    boolean isVolatile;

    /// The volatile calls in GROUP BY, by their form without a unique number.
    final Map<Expr, Expr> volatileKeys = new HashMap<>();

    /// Whether semi-joins keep the columns of their matching row, because a [Recheck] needs them.
    boolean keepsSemiJoinMatches;

    /// A range entry, and the scope of its own expressions.
    record Member(RangeEntry entry, NameScope scope) {}

    private record Merged(NameScope scope, JoinTree tree, boolean isNullable) {}

    /// A computed column of a merged subquery, or the whole row of a join, that an outer join can
    /// null; PostgreSQL's `PlaceHolderVar`. It is computed as soon as all of the subquery's
    /// `tables` are joined.
    record Placeholder(int entry, Expr expression, long tables) {

        Expr.Var column() {
            return new Expr.Var(entry, 1, expression.type(), expression.typmod(), 0, 0);
        }
    }

    /// An expression of an enclosing level.
    private record Outer(QueryLevel owner, Expr expression) {}

    /// @param around the scope of the enclosing query, or null
    QueryLevel(
            PlannerState planning,
            @Nullable QueryLevel parent,
            Query query,
            @Nullable NameScope around) {
        Interrupts.check();
        this.planning = planning;
        this.parent = parent;
        isBehindBarrier = parent != null && parent.isBehindBarrier && !parent.pushed.isEmpty();
        this.scope = new NameScope(this, query, around, 0);
        add(scope);
    }

    /// Merges another query's range table into this one.
    NameScope merge(Query query, NameScope around) {
        var merged = new NameScope(this, query, around, members.size());
        add(merged);
        return merged;
    }

    private void add(NameScope merged) {
        for (var entry : merged.query.range) {
            members.add(new Member(entry, merged));
        }
    }

    /// Returns a range entry; entries count from 1.
    Member member(int entry) {
        return members.get(entry - 1);
    }

    int entries() {
        return members.size();
    }

    /// Adds an entry that the query does not have.
    int add(RangeEntry entry, NameScope in) {
        members.add(new Member(entry, in));
        return members.size();
    }

    void replace(int entry, RangeEntry by, NameScope in) {
        members.set(entry - 1, new Member(by, in));
    }

    /// Resolves a virtual column, or that of a join or merged subquery, to its expression, and any
    /// other to itself.
    Expr column(Expr.Var column) {
        var exported = wideJoins.export(column);
        if (exported != null) {
            return exported;
        }
        if (column.entry() <= members.size()
                && member(column.entry()).entry() instanceof RangeEntry.Table table) {
            return virtualColumns.of(column, table);
        }
        boolean isJoin =
                column.entry() <= members.size()
                        && member(column.entry()).entry() instanceof RangeEntry.Join;
        if (!isJoin && !merged.containsKey(column.entry())) {
            return column;
        }
        long key = ((long) column.entry() << 32) | column.attribute();
        var known = computed.get(key);
        if (known == null) {
            known = isJoin ? joined(column) : merged(column);
            computed.put(key, known);
        }
        return known;
    }

    private Expr joined(Expr.Var column) {
        var member = member(column.entry());
        var expressions = ((RangeEntry.Join) member.entry()).expressions();
        var preprocessor = new ExpressionPreprocessor(this, member.scope());
        if (column.attribute() > 0) {
            return preprocessor.apply(expressions.get(column.attribute() - 1));
        }
        var row =
                new Expr.Row(
                        column.type(), preprocessor.all(expressions), member.entry().columns(), 0);
        var tree = nullableJoins.get(column.entry());
        return tree == null ? row : nullable(row, tree);
    }

    private Expr merged(Expr.Var column) {
        var source = merged.get(column.entry());
        if (source == null) {
            throw new IllegalStateException("not merged: " + column);
        }
        var preprocessor = new ExpressionPreprocessor(this, source.scope());
        var results = source.scope().query.results();
        var expression =
                column.attribute() > 0
                        ? preprocessor.apply(results.get(column.attribute() - 1))
                        : new Expr.Row(
                                column.type(),
                                preprocessor.all(results),
                                member(column.entry()).entry().columns(),
                                0);
        return source.isNullable() ? nullable(expression, source.tree()) : expression;
    }

    /// Returns whether columns of merged subqueries must stay columns, because grouping sets can
    /// null them.
    boolean keepsColumns() {
        return scope.query.groupingSets.size() > 1;
    }

    /// Wraps an expression from the nullable side of an outer join in a placeholder, unless it
    /// becomes NULL by itself when its tables do.
    private Expr nullable(Expr expression, JoinTree tree) {
        long tables = visible(tree);
        boolean isNullToo =
                keepsColumns()
                        ? expression instanceof Expr.Var
                        : TableSets.overlap(new Strictness(this).strictTables(expression), tables);
        if (isNullToo) {
            return expression;
        }
        return addPlaceholder(expression, tables);
    }

    /// Returns a new column that holds the expression's value once these tables are joined.
    Expr addPlaceholder(Expr expression, long tables) {
        int entry = FIRST_PLACEHOLDER + placeholders.size();
        placeholders.add(new Placeholder(entry, expression, tables));
        return placeholders.getLast().column();
    }

    @Nullable Placeholder placeholder(int entry) {
        return entry < FIRST_PLACEHOLDER ? null : placeholders.get(entry - FIRST_PLACEHOLDER);
    }

    /// Replaces placeholders by their expressions. Valid only below the outer joins that could null
    /// them.
    Expr expanded(Expr expression) {
        if (placeholders.isEmpty()) {
            return expression;
        }
        if (expression instanceof Expr.Var column) {
            var computed = placeholder(column.entry());
            return computed == null ? column : expanded(computed.expression());
        }
        return ExprTree.map(expression, this::expanded);
    }

    List<Placeholder> placeholders() {
        return placeholders;
    }

    void setJoin(int entry, JoinTree tree, boolean isNullable) {
        trees.put(entry, tree);
        if (isNullable) {
            nullableJoins.put(entry, tree);
        }
    }

    void setMerged(int entry, NameScope scope, JoinTree tree, boolean isNullable) {
        trees.put(entry, tree);
        merged.put(entry, new Merged(scope, tree, isNullable));
    }

    /// Returns the scope of the subquery at this entry if it was merged, else null.
    @Nullable NameScope mergedScope(int entry) {
        var source = merged.get(entry);
        return source == null ? null : source.scope();
    }

    /// Returns the tables behind an entry, as a set of bits.
    long bits(int entry) {
        var placeholder = placeholder(entry);
        if (placeholder != null) {
            return placeholder.tables();
        }
        var tree = trees.get(entry);
        if (tree != null) {
            return bits(tree);
        }
        int place = tables.indexOf(entry);
        if (place < 0) {
            place = tables.size();
            if (place >= TableSets.TABLES_MAX) {
                throw SqlException.unsupported(
                        "a join of more than "
                                + TableSets.TABLES_MAX
                                + " tables that are locked or LATERAL");
            }
            tables.add(entry);
        }
        return 1L << place;
    }

    long bits(JoinTree tree) {
        return switch (tree) {
            case JoinTree.Leaf leaf -> bits(leaf.entry());
            case JoinTree.Inner inner -> {
                long bits = 0;
                for (var item : inner.items()) {
                    bits |= bits(item);
                }
                yield bits;
            }
            case JoinTree.Outer outer -> bits(outer.left()) | bits(outer.right());
        };
    }

    /// Returns the tree's tables whose columns are available above it.
    private long visible(JoinTree tree) {
        return switch (tree) {
            case JoinTree.Leaf leaf -> bits(leaf.entry());
            case JoinTree.Inner inner -> {
                long bits = 0;
                for (var item : inner.items()) {
                    bits |= visible(item);
                }
                yield bits;
            }
            case JoinTree.Outer outer ->
                    outer.kind() == Query.JoinKind.SEMI || outer.kind() == Query.JoinKind.ANTI
                            ? visible(outer.left())
                            : visible(outer.left()) | visible(outer.right());
        };
    }

    /// Returns the tables that an expression references.
    long bits(Expr expression) {
        if (expression instanceof Expr.Var column) {
            return bits(column.entry());
        }
        long[] bits = {0};
        ExprTree.each(expression, child -> bits[0] |= bits(child));
        return bits[0];
    }

    /// Returns the entry of a single bit.
    int entry(long bit) {
        return tables.get(Long.numberOfTrailingZeros(bit));
    }

    /// Returns the parameter that carries an expression of an enclosing level into this one.
    Expr.Param parameter(QueryLevel owner, Expr expression) {
        var key = new Outer(owner, expression);
        var known = outer.get(key);
        if (known != null) {
            return known;
        }
        if (parent == null) {
            throw new IllegalStateException("no level around the outermost one");
        }
        int number =
                parent == owner
                        ? planning.newParameter()
                        : parent.parameter(owner, expression).number();
        var parameter = new Expr.Param(number, true, expression.type(), expression.typmod(), 0);
        outer.put(key, parameter);
        return parameter;
    }

    /// Returns the parameters that the parent must set before it runs this level's plan, with their
    /// values as the parent's expressions. Parameters of levels further out are set already.
    Map<Integer, Expr> arguments() {
        var arguments = new LinkedHashMap<Integer, Expr>();
        outer.forEach((key, parameter) -> {
            if (key.owner() == parent) {
                arguments.put(parameter.number(), key.expression());
            }
        });
        return arguments;
    }

    /// Returns whether the level has no outer references.
    boolean isUncorrelated() {
        return outer.isEmpty();
    }

    /// Returns whether an entry is a view with `security_barrier`.
    boolean isBarrier(int entry) {
        var view =
                member(entry).entry() instanceof RangeEntry.Subquery source && source.view() != 0
                        ? planning.context.catalog().relation(source.view())
                        : null;
        return view != null && view.isOn(SecurityBarriers.OPTION);
    }
}
