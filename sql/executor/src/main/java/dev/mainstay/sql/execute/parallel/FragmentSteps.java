package dev.mainstay.sql.execute.parallel;

import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.plan.tree.Plan;

/// Opens the steps of a fragment for one range. `node.RangeSteps` implements it.
public interface FragmentSteps {

    /// Builds the tables of the fragment's hash joins. Returns false if the fragment should run
    /// serially.
    boolean buildJoins(Execution execution);

    /// Returns an opener that leaves out all divided scans but one, and reads the built hash
    /// tables.
    Execution.Opener opener(Plan scan);

    /// Opens the fragment's top step, whose rows are partial aggregates or the first rows of a
    /// range.
    Rows openTop(Execution range);
}
