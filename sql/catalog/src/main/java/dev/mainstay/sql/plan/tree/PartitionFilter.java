package dev.mainstay.sql.plan.tree;

import dev.mainstay.sql.query.Expr;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/// What a query's conditions say about the key of a partitioned table. A row may qualify only if it
/// passes all tests, and one alternative of each choice. PostgreSQL's `PartitionPruneStep`s.
public record PartitionFilter(List<Test> tests, List<List<PartitionFilter>> choices) {
    /// A comparison or null test of one part of the key, counted from 0.
    public record Test(int part, IndexCondition condition) {}

    public boolean isEmpty() {
        return tests.isEmpty() && choices.isEmpty();
    }

    /// Returns the values that the key is compared with.
    public List<Expr> expressions() {
        var all = new ArrayList<Expr>();
        tests.forEach(test -> all.addAll(test.condition.expressions()));
        choices.forEach(choice -> choice.forEach(one -> all.addAll(one.expressions())));
        return all;
    }

    public PartitionFilter map(UnaryOperator<Expr> by) {
        return new PartitionFilter(
                tests.stream().map(test -> new Test(test.part, test.condition.map(by))).toList(),
                choices.stream()
                        .map(choice -> choice.stream().map(one -> one.map(by)).toList())
                        .toList());
    }
}
