/// Compiles expressions to closures, so that nothing is looked up or decided again for each row.
/// Start at [Evaluators]; [ExpressionCompiler] dispatches on the kind of node.
///
/// - Leaves: [ColumnEvaluator], [ConstantEvaluator], [LazyConstant], [FoldedCall], [TypeDependent],
///   [CurrentTypes], [PlaceholderEvaluator], [SqlValueEvaluators].
/// - Calls: [CallEvaluators], [SetEvaluator], [FastOperators], [ComparisonEvaluators],
///   [IntegerArithmetic], [PartialReads].
/// - Logic: [BooleanEvaluators], [ConditionalEvaluators].
/// - Conversions: [ConversionEvaluators], [DomainCheck], [DomainGuard].
/// - Arrays, rows and jsonb: [ArrayAndRowEvaluators], [ArrayComparison], [SubscriptEvaluators],
///   [ArrayAccess], [ArrayAssignment], [JsonSubscriptEvaluators], [JsonAccess].
/// - Subqueries: [SubPlanEvaluators], [SubPlanRows], [SubPlanResult], [ComparedSubPlan],
///   [HashedSubPlan].
/// - For the planner: [ConstantFolding].
@NullMarked
package dev.mainstay.sql.execute.expression;

import org.jspecify.annotations.NullMarked;
