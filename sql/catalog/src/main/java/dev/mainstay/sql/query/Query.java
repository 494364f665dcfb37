package dev.mainstay.sql.query;

import dev.mainstay.sql.kind.Copyable;
import dev.mainstay.sql.kind.FrameBound;
import dev.mainstay.sql.kind.FrameExclusion;
import dev.mainstay.sql.kind.FrameMode;
import dev.mainstay.sql.kind.LockStrength;
import dev.mainstay.sql.kind.LockWaitPolicy;
import dev.mainstay.sql.kind.MergeMatch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// One analyzed SELECT, INSERT, UPDATE, DELETE or MERGE, like PostgreSQL's `Query`: a range table,
/// a join tree over it, and expressions that refer to it. The analyzer fills a query on one thread.
/// Afterwards it is only read; the planner works on copies.
public final class Query {

    public enum Command {
        SELECT,
        INSERT,
        UPDATE,
        DELETE,
        MERGE
    }

    public Command command = Command.SELECT;

    /// The range table. Entries are referred to by their index, counted from 1.
    public final List<RangeEntry> range = new ArrayList<>();

    /// FROM; more than one item is a cross join.
    public List<FromItem> from = new ArrayList<>();

    public @Nullable Expr where;

    /// The result columns, followed by the junk columns that ORDER BY and other clauses need. For
    /// INSERT and UPDATE: the new column values.
    public List<Target> targets = new ArrayList<>();

    public final List<Cte> ctes = new ArrayList<>();
    public boolean isRecursive;

    /// Clauses refer to targets by [Target#group], a number from 1.
    public List<GroupClause> groupBy = new ArrayList<>();

    /// The grouping sets, each a list of group numbers; empty for a plain GROUP BY.
    public List<List<Integer>> groupingSets = new ArrayList<>();

    public @Nullable Expr having;

    /// The oids of primary keys on which ungrouped columns functionally depend. The query is valid
    /// only while these constraints exist.
    public final Set<Integer> constraints = new LinkedHashSet<>();

    public final List<Window> windows = new ArrayList<>();
    public List<GroupClause> distinct = new ArrayList<>();
    public boolean isDistinctOn;
    public List<GroupClause> orderBy = new ArrayList<>();
    public @Nullable Expr offset;
    public @Nullable Expr limit;
    public boolean isWithTies;

    /// The fraction of the result that the client is expected to fetch; less than 1 for a cursor.
    public double fractionWanted = 1;

    /// Whether the query is that of DECLARE CURSOR.
    public boolean isCursor;

    public final List<RowMark> rowMarks = new ArrayList<>();

    /// A tree of UNION, INTERSECT and EXCEPT over subqueries in the range table. If it is set,
    /// `from` is empty and `targets` refer to the columns of the leftmost subquery.
    public @Nullable SetOperation setOperation;

    /// The collation of each result column; empty if the statement meets only "C".
    public List<Integer> collations = List.of();

    public boolean hasAggregates;
    public boolean hasWindows;
    public boolean hasSetReturning;
    public boolean hasSubLinks;

    /// If the analyzer has put this query around an operand of a set operation, the number of that
    /// operand's columns. They come first, and keep an explicit collation or a conflict.
    public int wrappedColumns;

    /// The index of the range table entry that the statement writes, or 0.
    public int resultEntry;

    /// The columns that INSERT or UPDATE assigns explicitly, without those that only get defaults.
    public final Set<Integer> writtenColumns = new LinkedHashSet<>();

    /// The columns that the INSERT clauses of MERGE assign; [#writtenColumns] has those of UPDATE.
    public final Set<Integer> mergeInsertedColumns = new LinkedHashSet<>();

    /// The columns that ON CONFLICT reads to find a conflicting row.
    public final Set<Integer> arbiterColumns = new LinkedHashSet<>();

    /// The oid of the updatable view through which the statement writes its table, or 0.
    public int writtenView;

    /// Set for a subquery that was moved here from a view's definition: the view's oid. It is 0 for
    /// the body of an inlined function, which runs with the rights of the current user.
    public @Nullable Integer definedBy;

    /// A view between [#writtenView] and the table.
    ///
    /// @param columns maps the table's column numbers to the view's
    public record InnerView(int view, Map<Integer, Integer> columns) {}

    /// The views between [#writtenView] and the table, outermost first.
    public final List<InnerView> innerViews = new ArrayList<>();

    /// A condition on each row that the statement writes (PostgreSQL's `WithCheckOption`).
    ///
    /// @param name the view's or the restrictive policy's name; empty for the permissive policies
    public record ViewCheck(CheckKind kind, String name, Expr condition) {}

    /// What a [ViewCheck] enforces. All kinds but the first come from row level security, and call
    /// the written table entry 1.
    public enum CheckKind {
        /// WITH CHECK OPTION of a view.
        VIEW,
        INSERTED_ROW,
        UPDATED_ROW,
        /// The existing row that ON CONFLICT is about to update.
        CONFLICTING_ROW,
        /// The existing row that MERGE is about to update.
        MERGE_UPDATE,
        MERGE_DELETE
    }

    /// The checks, over columns of the written entry. Checks of inner views come first.
    public final List<ViewCheck> viewChecks = new ArrayList<>();

    /// Maps the table's column numbers to the column numbers of [#writtenView].
    public final Map<Integer, Integer> viewColumns = new HashMap<>();

    /// In a query for the deparser, the OVERRIDING clause of each INSERT: `SYSTEM`, `USER` or
    /// empty.
    public final List<String> overriding = new ArrayList<>();

    public List<Target> returning = new ArrayList<>();

    /// The entries through which RETURNING reads the written row as it was before and after the
    /// write, or 0 if unused. They are not in FROM. All columns of a row that does not exist are
    /// null, also `tableoid`.
    public int oldEntry;

    public int newEntry;

    /// The entry whose only column is `merge_action()`, or 0.
    public int mergeActionEntry;

    public @Nullable OnConflict onConflict;

    /// The WHEN clauses of MERGE, in order. `from` joins the source with the written table.
    public List<MergeAction> mergeActions = new ArrayList<>();

    /// An entry of the target list (PostgreSQL's `TargetEntry`).
    ///
    /// @param group the number by which a [GroupClause] refers to this target, or 0
    /// @param attribute the column that INSERT or UPDATE writes, or 0
    /// @param sourceTable,sourceColumn the origin of a plain column, for RowDescription, or 0
    public record Target(
            Expr expression,
            String name,
            int group,
            boolean isJunk,
            int attribute,
            int sourceTable,
            int sourceColumn) {

        /// Returns this target with another expression.
        public Target with(Expr other) {
            return new Target(other, name, group, isJunk, attribute, sourceTable, sourceColumn);
        }

        public Target withGroup(int number) {
            return new Target(
                    expression, name, number, isJunk, attribute, sourceTable, sourceColumn);
        }
    }

    /// ORDER BY, GROUP BY or DISTINCT on the target with this `group`.
    @Copyable
    public record GroupClause(
            int group, int equality, int operator, boolean isDescending, boolean areNullsFirst)
            implements QueryGroupClauseBuilder.With {}

    public sealed interface FromItem {

        /// @param sample TABLESAMPLE, as a call of its method with the percentage and the seed
        record Entry(int entry, @Nullable Expr sample) implements FromItem {
            public Entry(int entry) {
                this(entry, null);
            }
        }

        /// A join. `entry` is the index of its [RangeEntry.Join] in the range table, or 0.
        record Join(
                JoinKind kind, FromItem left, FromItem right, @Nullable Expr condition, int entry)
                implements FromItem {}
    }

    public enum JoinKind {
        INNER,
        LEFT,
        RIGHT,
        FULL,
        /// In plans only: the left rows that have a match.
        SEMI,
        /// In plans only: like SEMI, but with the columns of the first matching row.
        SEMI_WITH_PARTNER,
        /// In plans only: the left rows that have no match.
        ANTI
    }

    public record Cte(
            String name,
            Query query,
            List<String> columns,
            List<Integer> types,
            List<Integer> typmods,
            boolean isRecursive,
            @Nullable Boolean isMaterialized) {}

    /// A window with its frame.
    ///
    /// @param base the name of the window that this window extends; the clauses of the base are
    ///   copied here
    /// @param isBetween true if the frame was written with BETWEEN
    @Copyable
    public record Window(
            @Nullable String name,
            List<GroupClause> partitionBy,
            List<GroupClause> orderBy,
            FrameMode mode,
            FrameBound start,
            @Nullable Expr startOffset,
            FrameBound end,
            @Nullable Expr endOffset,
            FrameExclusion exclusion,
            boolean hasFrame,
            @Nullable String base,
            boolean isBetween)
            implements QueryWindowBuilder.With {

        public Window withKeys(List<GroupClause> partition, List<GroupClause> order) {
            return withPartitionBy(partition).withOrderBy(order);
        }
    }

    /// A locking clause such as FOR UPDATE, applied to one range table entry.
    public record RowMark(
            int entry, LockStrength strength, LockWaitPolicy waiting, boolean isPushedDown) {}

    public sealed interface SetOperation {

        record Leaf(int entry) implements SetOperation {}

        /// One set operation. `groups` has the comparison operators of each column; UNION ALL has
        /// none.
        @Copyable
        record Node(
                SetOperator kind,
                boolean isAll,
                SetOperation left,
                SetOperation right,
                List<Integer> types,
                List<Integer> typmods,
                List<GroupClause> groups)
                implements SetOperation, QuerySetOperationNodeBuilder.With {}
    }

    /// A WHEN [NOT] MATCHED clause of MERGE. The command SELECT stands for DO NOTHING. For each
    /// source row, the first clause whose condition holds applies.
    public record MergeAction(
            MergeMatch match, Command command, @Nullable Expr condition, List<Target> targets) {}

    /// The index expressions and the predicate in the target of ON CONFLICT, without its plain
    /// columns. They refer only to the written table.
    public record Inference(List<Expr> expressions, @Nullable Expr where) {}

    /// ON CONFLICT. Assignments see the existing row as the result entry, and the proposed row as
    /// `excludedEntry`.
    ///
    /// @param indexes with `inference`, the candidate indexes; without it, the arbiter indexes,
    ///   where an empty list means all unique indexes
    @Copyable
    public record OnConflict(
            boolean isUpdate,
            List<Integer> indexes,
            @Nullable Inference inference,
            List<Target> assignments,
            @Nullable Expr where,
            int excludedEntry)
            implements QueryOnConflictBuilder.With {}

    /// Returns true for [#oldEntry] and [#newEntry].
    public boolean isOldOrNew(int entry) {
        return entry == oldEntry || entry == newEntry;
    }

    /// Returns the expressions of the targets that are not junk.
    public List<Expr> results() {
        var results = new ArrayList<Expr>();
        for (var target : targets) {
            if (!target.isJunk()) {
                results.add(target.expression());
            }
        }
        return results;
    }

    /// Returns this query as the range table entry of a subquery that is not lateral.
    public RangeEntry.Subquery asSubquery(String alias) {
        var names = new ArrayList<String>();
        var types = new ArrayList<Integer>();
        var typmods = new ArrayList<Integer>();
        for (var target : targets) {
            if (!target.isJunk()) {
                names.add(target.name());
                types.add(target.expression().type());
                typmods.add(target.expression().typmod());
            }
        }
        return new RangeEntry.Subquery(this, 0, false, alias, names, types, typmods);
    }
}
