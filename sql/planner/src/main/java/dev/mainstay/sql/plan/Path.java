package dev.mainstay.sql.plan;

import dev.mainstay.sql.catalog.ColumnMap;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.plan.tree.RuntimePruning;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import java.util.List;

/// One candidate way to produce the rows of some tables, with its cost. PostgreSQL's `Path`.
sealed interface Path {

    /// Returns the tables whose rows the path produces, as a set of bits.
    long tables();

    /// Returns the tables that parameterize the path. A nested loop runs the path again for each of
    /// their rows.
    long requiredOuter();

    /// Returns the cost of one run.
    Plan.Cost cost();

    List<Order> order();

    /// Returns the join conditions with tables of [#requiredOuter] that the path enforces already.
    List<Clause> applied();

    /// One key of a sort order, PostgreSQL's `PathKey`. `expression` stands for its whole
    /// equivalence class.
    record Order(Expr expression, int family, boolean isDescending, boolean areNullsFirst) {
        Order on(Expr other) {
            return new Order(other, family, isDescending, areNullsFirst);
        }
    }

    /// An equality of a merge join, with the keys by which it needs the two sides sorted.
    record MergeKey(Clause clause, Expr.SortKey left, Expr.SortKey right) {}

    /// Reads one table. `use` is null if no index is used.
    record Scan(
            BaseTable table,
            @org.jspecify.annotations.Nullable IndexUse use,
            List<Clause> joinClauses,
            long requiredOuter,
            Plan.Cost cost,
            List<Order> order)
            implements Path {
        @Override
        public long tables() {
            return table.bit;
        }

        @Override
        public List<Clause> applied() {
            return joinClauses;
        }
    }

    /// Reads each branch of an OR by an index of its own, where PostgreSQL would use a `BitmapOr`.
    ///
    /// @param mayOverlap whether a row can be in two branches; then each also produces the row's
    ///   key
    /// @param filters conditions that the branches do not check
    record IndexOr(
            BaseTable table,
            List<Path> parts,
            boolean mayOverlap,
            List<Clause> filters,
            List<Clause> applied,
            long requiredOuter,
            Plan.Cost cost)
            implements Path {
        @Override
        public long tables() {
            return table.bit;
        }

        @Override
        public List<Order> order() {
            return List.of();
        }
    }

    /// Reads the partitions or inheritance children of a table.
    ///
    /// @param columns what each child produces
    /// @param mergeKeys the keys by which the children's rows are merged, or none
    /// @param pruning its values are still expressions of the query
    record Children(
            BaseTable table,
            List<Expr> columns,
            List<ChildPath> parts,
            List<Expr.SortKey> mergeKeys,
            @org.jspecify.annotations.Nullable RuntimePruning pruning,
            List<Clause> applied,
            long requiredOuter,
            Plan.Cost cost,
            List<Order> order)
            implements Path {
        @Override
        public long tables() {
            return table.bit;
        }
    }

    /// The path of one child, which has the parent's column numbers, and the child's own
    /// descriptor.
    record ChildPath(Path path, Relation stored, ColumnMap numbers) {}

    /// A hash join, a merge join if it has `mergeKeys`, or else a nested loop. `on` decides which
    /// rows match; `filters` apply to the join's result.
    record Join(
            Query.JoinKind kind,
            Path left,
            Path right,
            boolean isHash,
            List<MergeKey> mergeKeys,
            List<Clause> on,
            List<Clause> filters,
            long tables,
            long requiredOuter,
            Plan.Cost cost,
            List<Order> order,
            List<Clause> applied)
            implements Path {}

    /// Sorts an unparameterized input for a merge join.
    record Sorted(Path input, List<Expr.SortKey> keys, Plan.Cost cost, List<Order> order)
            implements Path {
        @Override
        public long tables() {
            return input.tables();
        }

        @Override
        public long requiredOuter() {
            return 0;
        }

        @Override
        public List<Clause> applied() {
            return List.of();
        }
    }

    /// Materializes the input for a nested loop that reads it repeatedly.
    ///
    /// @param isMemoized whether the loop parameterizes the input, whose rows are then cached for
    ///   each set of values
    record Materialized(Path input, boolean isMemoized, Plan.Cost cost) implements Path {
        @Override
        public long tables() {
            return input.tables();
        }

        @Override
        public long requiredOuter() {
            return input.requiredOuter();
        }

        @Override
        public List<Order> order() {
            return input.order();
        }

        @Override
        public List<Clause> applied() {
            return input.applied();
        }
    }

    /// Removes duplicates in the right operands of these equalities, so that a semi-join can run as
    /// an inner join.
    record Deduplicated(Path input, List<Clause> equalities, Plan.Cost cost) implements Path {
        @Override
        public long tables() {
            return input.tables();
        }

        @Override
        public long requiredOuter() {
            return input.requiredOuter();
        }

        @Override
        public List<Order> order() {
            return List.of();
        }

        @Override
        public List<Clause> applied() {
            return input.applied();
        }
    }
}
