/// Parse analysis: turns a syntax tree into a [dev.mainstay.sql.query.Query]. It resolves names to
/// oids and range table indexes, chooses operators and functions, and makes casts explicit. It also
/// does the work of PostgreSQL's rewriter: it expands views and fills in defaults.
///
/// Start at [Analyzer], then read [SelectAnalyzer] and [ExpressionAnalyzer]. The classes follow
/// PostgreSQL's `src/backend/parser` rule by rule. They read only the given catalog, and one thread
/// analyzes a statement.
///
/// **Entry and state:** [Analyzer], [AnalyzerContext], [AnalysisState], [QueryScope],
/// [ExpressionKind], [DdlExpressionKind], [ParameterTypes], [BoundParameters], [CatalogUpdates].
///
/// **Statements:** [StatementAnalyzer], [SelectAnalyzer], [SetOperationAnalyzer], [InsertAnalyzer],
/// [UpdateAnalyzer], [DeleteAnalyzer], [MergeAnalyzer], [ProcedureCallAnalyzer].
///
/// **FROM and WITH:** [FromAnalyzer], [JoinAnalyzer], [TableSampleAnalyzer], [CurrentOfAnalyzer],
/// [FromFunctionAnalyzer], [RangeTable], [PastTables], [NamespaceItem], [ViewExpander],
/// [CteAnalyzer], [CteItem], [SearchCycleClauses], [SearchCycleRewrite].
///
/// **Other clauses:** [TargetListAnalyzer], [ResultColumnNames], [ColumnOrigins],
/// [GroupByAnalyzer], [GroupingCheck], [SortClauseAnalyzer], [SortItemOrder], [SortOperators],
/// [WindowAnalyzer], [LimitAnalyzer], [LockingClauseAnalyzer].
///
/// **Writes:** [TargetTables], [UpdatableViews], [AssignmentAnalyzer], [MultiAssignmentSources],
/// [ValuesRowAnalyzer], [ColumnDefaults], [OnConflictAnalyzer], [ReturningAnalyzer].
///
/// **Expressions:** [ExpressionAnalyzer], [LiteralAnalyzer], [ComparisonAnalyzer],
/// [RowComparisonAnalyzer], [ConditionalAnalyzer], [ArrayAndFieldAnalyzer],
/// [JsonSubscriptAnalyzer], [HstoreSubscriptAnalyzer], [SubLinkAnalyzer],
/// [StoredExpressionAnalyzer], [RoutineExpressionAnalyzer], [ExprLocations], [ExpressionEquality],
/// [QueryEquality], [Mutability].
///
/// **Calls:** [FunctionCallAnalyzer], [FunctionLookup], [SupportFunctions], [OperatorLookup],
/// [OverloadResolution], [OverloadCandidate], [Polymorphism], [CallChecks], [SetReturningCalls],
/// [AggregateAnalyzer], [AggregateLevels], [OrderedSetAnalyzer], [WindowCallAnalyzer].
///
/// **Names:** [ColumnReferences], [ColumnLookup], [RelationLookup], [RowFieldLookup],
/// [VariableReferences], [VariableResolver], [VariableAnswers], [QualifiedName],
/// [UnknownNameErrors], [RegTypeNames], [ObjectNameReader], [TextSearchLookup], [Collations].
///
/// **Types and casts:** [TypeResolver], [TypeModifiers], [TypeCatalog], [CommonType], [Coercions],
/// [CoercionPath], [CoercionMode], [RowCoercion].
///
/// **Collations:** [CollationUse], [QueryCollations], [ExpressionCollations], [DerivedCollation].
@NullMarked
package dev.mainstay.sql.analyze;

import org.jspecify.annotations.NullMarked;
