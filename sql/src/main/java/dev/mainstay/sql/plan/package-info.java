/// How a statement is carried out: trees of [Plan], made from a [dev.mainstay.sql.query.Query] by
/// the [Planner]. It reads the catalog and statistics, never rows.
///
/// The way of a SELECT, after PostgreSQL's planner:
///
/// 1. [FastPath] takes statements about one row, named by its primary key.
/// 2. [JoinTreeBuilder] makes FROM and WHERE a [JoinTree]: views and simple subqueries are merged
///    into the [QueryLevel], EXISTS and IN become joins ([SemiJoinConversion]).
///    [ExpressionPreprocessor] brings expressions into the level's terms.
/// 3. [OuterJoinReduction] and [JoinRemoval] simplify the tree; [JoinGraph] takes it apart: tables,
///    conditions, classes of equal expressions, outer joins that limit the order.
/// 4. [TablePaths] finds the ways to read each table, [JoinSearch] the cheapest order and kind of
///    joins; [PathBuilder] makes the plan of it.
/// 5. [QueryPlanner] puts on top what SQL does later: groups, windows, DISTINCT, order and limit.
///
/// A [RowLayout] says what each column of a step's rows is, so that a [SlotResolver] can replace
/// columns of the query by places.
@NullMarked
package dev.mainstay.sql.plan;

import org.jspecify.annotations.NullMarked;
