package dev.mainstay.sql.plan;

import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import java.util.List;

/// One way to get the rows of some tables, while ways are compared. (PostgreSQL's `Path`.)
sealed interface Path {

    /// Whose rows it gives, as bits.
    long tables();

    /// Tables whose present row it must be handed; a loop over them runs it again for each.
    long requiredOuter();

    /// Of one run.
    Plan.Cost cost();

    List<Order> order();

    /// Conditions on tables of [#requiredOuter] that hold already, because the values were handed
    /// down.
    List<Clause> applied();

    /// One key of an order; `expression` stands for all that are equal to it.
    record Order(Expr expression, int family, boolean isDescending, boolean areNullsFirst) {}

    /// Reads one table. `use` is null without an index.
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

    /// The branches of an OR, each by an index of its own.
    ///
    /// @param mayOverlap whether a row can be in two of them; then each gives the row's key too
    /// @param filters that the parts do not check
    record IndexOr(
            BaseTable table,
            List<Path> parts,
            boolean mayOverlap,
            List<Clause> filters,
            Plan.Cost cost)
            implements Path {
        @Override
        public long tables() {
            return table.bit;
        }

        @Override
        public long requiredOuter() {
            return 0;
        }

        @Override
        public List<Order> order() {
            return List.of();
        }

        @Override
        public List<Clause> applied() {
            return List.of();
        }
    }

    /// `on` decides who is whose partner, `filters` what stays afterwards.
    record Join(
            Query.JoinKind kind,
            Path left,
            Path right,
            boolean isHash,
            List<Clause> on,
            List<Clause> filters,
            long tables,
            long requiredOuter,
            Plan.Cost cost,
            List<Order> order,
            List<Clause> applied)
            implements Path {}

    /// Keeps the rows, for a loop that reads them again.
    record Materialized(Path input, Plan.Cost cost) implements Path {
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

    /// Each combination of the right operands of these equalities once: makes a semi-join an
    /// ordinary one.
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
