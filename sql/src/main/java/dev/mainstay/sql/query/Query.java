package dev.mainstay.sql.query;

import dev.mainstay.sql.kind.FrameBound;
import dev.mainstay.sql.kind.FrameExclusion;
import dev.mainstay.sql.kind.FrameMode;
import dev.mainstay.sql.kind.LockStrength;
import dev.mainstay.sql.kind.LockWaitPolicy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// One SELECT, INSERT, UPDATE or DELETE, as PostgreSQL's `Query`: a range table, a tree of joins
/// over it, and expressions that refer to it. Filled by the analyzer on one thread, then only read;
/// the planner works on copies.
public final class Query {

    public enum Command {
        SELECT,
        INSERT,
        UPDATE,
        DELETE,
        MERGE
    }

    public Command command = Command.SELECT;

    /// Entries are referred to by their place, counted from 1.
    public final List<RangeEntry> range = new ArrayList<>();

    /// FROM; more than one item is a cross join.
    public List<FromItem> from = new ArrayList<>();

    public @Nullable Expr where;

    /// The result's columns, then the junk ones that ORDER BY and the like need. For INSERT and
    /// UPDATE: `attribute` says which column is written.
    public List<Target> targets = new ArrayList<>();

    public final List<Cte> ctes = new ArrayList<>();
    public boolean isRecursive;

    /// Clauses refer to targets by [Target#group], a number from 1.
    public List<GroupClause> groupBy = new ArrayList<>();

    /// GROUP BY's grouping sets, each a list of group numbers; empty when there is only one,
    /// `groupBy`.
    public List<List<Integer>> groupingSets = new ArrayList<>();

    public @Nullable Expr having;

    /// Primary keys by which columns outside of GROUP BY follow from those in it: without them the
    /// query would be wrong.
    public final Set<Integer> constraints = new LinkedHashSet<>();

    public final List<Window> windows = new ArrayList<>();
    public List<GroupClause> distinct = new ArrayList<>();
    public boolean isDistinctOn;
    public List<GroupClause> orderBy = new ArrayList<>();
    public @Nullable Expr offset;
    public @Nullable Expr limit;
    public boolean isWithTies;
    public final List<RowMark> rowMarks = new ArrayList<>();

    /// UNION and its like over subqueries of the range table; then `from` is empty and `targets`
    /// show the leftmost one's columns.
    public @Nullable SetOperation setOperation;

    public boolean hasAggregates;
    public boolean hasWindows;
    public boolean hasSetReturning;
    public boolean hasSubLinks;

    /// The entry that INSERT, UPDATE or DELETE writes, or 0.
    public int resultEntry;

    /// Columns to which INSERT or UPDATE itself gives a value; others get their defaults.
    public final Set<Integer> writtenColumns = new LinkedHashSet<>();

    /// Columns that ON CONFLICT looks at to find the row that is there.
    public final Set<Integer> arbiterColumns = new LinkedHashSet<>();

    /// The view that the statement names where the written table stands below it, or 0.
    public int writtenView;

    /// A view between the written one and the table.
    ///
    /// @param columns its column for each of the table's that it shows
    public record InnerView(int view, Map<Integer, Integer> columns) {}

    /// Views between that one and the table, from the outside in.
    public final List<InnerView> innerViews = new ArrayList<>();

    /// What a view wants of each row that is written through it: WITH CHECK OPTION.
    public record ViewCheck(String view, Expr condition) {}

    /// Over columns of the written entry; those of inner views come first.
    public final List<ViewCheck> viewChecks = new ArrayList<>();

    /// The view's columns by those of the table.
    public final Map<Integer, Integer> viewColumns = new HashMap<>();

    public List<Target> returning = new ArrayList<>();
    public @Nullable OnConflict onConflict;

    /// WHEN … THEN of MERGE, in their order. FROM joins the source with the written table.
    public List<MergeAction> mergeActions = new ArrayList<>();

    /// @param group what clauses call it, or 0
    /// @param attribute the column that INSERT or UPDATE writes, or 0
    /// @param sourceTable,sourceColumn where a plain column comes from, for RowDescription, or 0
    public record Target(
            Expr expression,
            String name,
            int group,
            boolean isJunk,
            int attribute,
            int sourceTable,
            int sourceColumn) {

        /// The same with another expression.
        public Target with(Expr other) {
            return new Target(other, name, group, isJunk, attribute, sourceTable, sourceColumn);
        }

        public Target withGroup(int number) {
            return new Target(
                    expression, name, number, isJunk, attribute, sourceTable, sourceColumn);
        }
    }

    /// ORDER BY, GROUP BY or DISTINCT on the target with this `group`.
    public record GroupClause(
            int group, int equality, int operator, boolean isDescending, boolean areNullsFirst) {}

    public sealed interface FromItem {

        record Entry(int entry) implements FromItem {}

        /// `entry` is the join's own place in the range table, or 0. Its columns are those of
        /// [RangeEntry.Join].
        record Join(
                JoinKind kind, FromItem left, FromItem right, @Nullable Expr condition, int entry)
                implements FromItem {}
    }

    public enum JoinKind {
        INNER,
        LEFT,
        RIGHT,
        FULL,
        /// Plans only: rows of the left that have a partner.
        SEMI,
        /// Plans only: as SEMI, with the columns of the first partner.
        SEMI_WITH_PARTNER,
        /// Plans only: rows of the left that have none.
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
    /// @param base the window that this one was said to build on; its clauses are here too
    /// @param isBetween the frame was written with both of its ends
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
            boolean isBetween) {}

    /// FOR UPDATE and its like.
    public record RowMark(
            int entry, LockStrength strength, LockWaitPolicy waiting, boolean isPushedDown) {}

    public sealed interface SetOperation {

        record Leaf(int entry) implements SetOperation {}

        /// `groups` say how rows are compared, one a column.
        record Node(
                SetOperator kind,
                boolean isAll,
                SetOperation left,
                SetOperation right,
                List<Integer> types,
                List<Integer> typmods,
                List<GroupClause> groups)
                implements SetOperation {}
    }

    /// What MERGE does with a row of its source that has a partner in the table, or has none:
    /// INSERT, UPDATE or DELETE, or nothing (SELECT). The first one counts whose condition holds.
    public record MergeAction(
            boolean isMatched, Command command, @Nullable Expr condition, List<Target> targets) {}

    /// What ON CONFLICT says of its arbiters besides their plain columns. All columns in it are
    /// those of the target table.
    public record Inference(List<Expr> expressions, @Nullable Expr where) {}

    /// ON CONFLICT. Assignments see the existing row as the result entry and the proposed one as
    /// `excludedEntry`.
    ///
    /// @param indexes the candidates for `inference`; without that the arbiters, or none for any
    public record OnConflict(
            boolean isUpdate,
            List<Integer> indexes,
            @Nullable Inference inference,
            List<Target> assignments,
            @Nullable Expr where,
            int excludedEntry) {}
}
