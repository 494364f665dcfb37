/// The executor's nodes: a `Rows` class for each kind of `Plan` step. Start at [Executor], which
/// builds the tree. The nodes for stored tables are in `sql.table`.
///
/// - Whole statements: [CompletedRows], [MeasuredRows].
/// - Sources: [ResultRows], [ValuesRows], [FunctionRows], [SystemRows].
/// - Row by row: [ProjectRows], [ProjectSetRows], [FilterRows], [OneTimeFilterRows], [LimitRows],
///   [UniqueRows].
/// - Joins: [NestedLoopRows], [OuterLoopRows], [HashJoinRows], [HashJoinBatches], [MergeJoinRows],
///   [RowSource], [SpilledBatch].
/// - Sorting and caching: [SortRows], [IncrementalSortRows], [MaterializeRows], [SharedRows],
///   [MemoizeRows].
/// - Set operations: [AppendRows], [MergeAppendRows], [SetOpRows], [RecursiveRows], [WorkTable],
///   [WorkTableRows].
/// - Grouping: [AggregateRows], [HashAggregateRows], [HashGroups], [GroupShape], [AggregateStep],
///   [UserAggregate], [AggregateLookup], [SortedState], [HypotheticalState].
/// - Windows: [WindowRows], [WindowPartition], [WindowFrame], [PeerGroup], [RangeOffset],
///   [WindowFunction], [WindowAggregate], [RankFunctions], [WindowValueFunctions].
/// - Partitions and inheritance children: [ChildRows].
/// - One range of a parallel scan: [RangeSteps].
/// - Expressions whose value a step must not reuse: [VolatileCalls].
@NullMarked
package dev.mainstay.sql.execute.node;

import org.jspecify.annotations.NullMarked;
