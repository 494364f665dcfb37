/// Wires the stages of the SQL engine together for `sql.session`: parser, analyzer, planner,
/// executor and DDL. Start at [SqlEngine].
///
/// - Planning: [StatementPlanner], [PlannedStatement], [PlanCache], [PlanValidity], [RoutinePlans],
///   [SessionPlanContext], [CursorKeys], [PastTableLookup], [StrictReadExemptions],
///   [DiagnosticQuery], [SpeculativeStatements].
/// - One plan for statements that differ in constants: [StatementTemplate], [SharedPlan],
///   [SharedPlans].
/// - The locks of a statement: [StatementLocks], [PartitionLocks].
/// - Running: [ExecutionRows], [ExplainRun], [StepMeasurements], [BulkLoad], [LoadedStorage],
///   [CatalogUpdateRows].
/// - The SQL text in descriptors: [DescriptorAnalyzer], [DescriptorTexts].
@NullMarked
package dev.mainstay.sql;

import org.jspecify.annotations.NullMarked;
