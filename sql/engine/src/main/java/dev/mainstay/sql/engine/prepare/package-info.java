/// Analyzes and plans a session's statements. Start at [StatementPlanner].
///
/// - The result: [PlannedStatement], [PlanValidity], [CursorKeys].
/// - What the planner asks for: [SessionPlanContext], [DescriptorAnalyzer], [PastTableLookup].
/// - The locks of a statement: [StatementLocks], [PartitionLocks].
/// - What a statement need not wait for: [StrictReadExemptions], [SpeculativeStatements].
@NullMarked
package dev.mainstay.sql.engine.prepare;

import org.jspecify.annotations.NullMarked;
