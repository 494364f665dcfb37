/// The planner: [Planner] turns a [dev.mainstay.sql.query.Query] into a tree of `Plan` steps. It
/// reads the catalog and statistics, never rows.
///
/// A SELECT takes these stages, which follow PostgreSQL's planner:
///
/// 1. [FastPath] plans statements about one row, named by its primary key.
/// 2. [JoinTreeBuilder] turns FROM and WHERE into a [JoinTree]. Views and simple subqueries are
///    merged into the [QueryLevel], and EXISTS and IN become joins ([SemiJoinConversion]).
///    [ExpressionPreprocessor] rewrites the expressions for the level.
/// 3. [OuterJoinReduction] and [JoinRemoval] simplify the tree. [JoinGraph] takes it apart into
///    tables, conditions, equivalence classes and outer joins.
/// 4. [TablePaths] creates the paths for each table, [JoinSearch] chooses the order and kind of
///    joins, and [PathBuilder] turns the best paths into plans.
/// 5. [QueryPlanner] adds groups, windows, DISTINCT, ORDER BY and LIMIT to each of these
///    [Candidates], and the cheapest one wins.
///
/// A [RowLayout] records what each column of a step's rows holds, so that a [SlotResolver] can
/// replace the query's columns by slots. Sets of tables are bits in a `long` ([TableSets]).
///
/// The other files:
///
/// - State: [PlanContext], [PlannerState], [NameScope], [PlanDraft].
/// - Expressions: [Simplifier], [OrFactoring], [ImplicitConversion], [VolatilityCheck],
///   [Strictness], [PredicateImplication], [OperatorFamilies], [QueryWalk], [TableReferences],
///   [Filters], [PolicyConditions].
/// - Subqueries: [SubPlanPlanner], [CtePlanner], [SetOperationPlanner], [Pushdown],
///   [PushedCondition], [LateralChecks], [Expansion], [SubqueryPaths], [ExistsAsIn].
/// - Parameters and SQL functions: [ParameterSensitivity], [FunctionInlining].
/// - Scans: [FromPlanner], [ScanPlanner], [BaseTable], [IndexExpressions], [IndexMatcher],
///   [TokenMatcher], [IndexUse], [IndexBoundValues], [LikePrefix], [IndexPaths], [EntryColumns],
///   [OrPaths], [TidMatcher], [SampleCondition], [SystemScanKeys].
/// - Joins: [Clause], [EquivalenceClass], [EquivalenceClasses], [OuterJoin], [JoinRules],
///   [JoinRelation], [JoinPaths], [Path], [PathPruning], [MergeJoinPaths], [Uniqueness],
///   [LoopCaching], [JoinInputs], [WideJoins], [FullJoinFilters], [HashedOperators].
/// - Sort orders: [SortOrders], [UsefulOrders], [SortPlanner].
/// - Above the joins: [GroupingPlanner], [MinMaxByIndex], [WindowPlanner], [RunCondition],
///   [DistinctPlanner].
/// - Writes and locks: [ModifyPlanner], [ArbiterIndexes], [RowRuleReader], [RowLockPlanner],
///   [RecheckPlanner].
/// - Estimates: [Costs], [Selectivity], [SampledSelectivity], [TokenSelectivity],
///   [ColumnEstimates], [SystemTableEstimates], [Statistics], [CatalogStatistics],
///   [SizedStatistics]; for ANALYZE [TableSample] and [ColumnSample].
/// - Partitions and inheritance: [ChildPaths], [ChildPlans], [PartitionMatcher],
///   [PartitionPruning].
///
/// `DESIGN.md` in this folder has the invariants, and the reasons for them.
@NullMarked
package dev.mainstay.sql.plan;

import org.jspecify.annotations.NullMarked;
