/// Runs user-defined routines and DO blocks. PL/pgSQL is compiled once for a session and then
/// interpreted statement by statement. A SQL function runs its statements in order. Everything that
/// they need from the session comes through [RoutineHost].
///
/// Start at [RoutineExecutor], then read [PlpgsqlTranslator] and [Frame].
///
/// **Calls:** [RoutineExecutor], [RoutineHost], [RoutineCallSite], [Signature], [RoutineResults],
/// [TriggerVariables], [PlpgsqlBody], [SqlBody], [SqlBodyCheck], [SqlFunctionInliner].
///
/// **Compiling:** [PlpgsqlTranslator], [LoopTranslator], [CursorTranslator], [CompiledRoutine],
/// [CompileErrors].
///
/// **Statements:** [RoutineStep], [ControlFlow], [StepList], [BlockExecution], [AssignStep],
/// [BranchStep], [Loop], [IntegerLoop], [QueryLoop], [ArrayLoop], [SqlStep], [CallStep],
/// [CursorSteps], [ReturnStep], [RaiseStep], [DiagnosticsStep], [SimpleSteps].
///
/// **Variables:** [Frame], [VariableSlot], [VariableScope], [VariableAllocator], [RecordShapes],
/// [RowTypes], [Assignment], [AssignmentTarget], [IntoTargets].
///
/// **Embedded SQL:** [RoutineExpression], [RoutineQuery], [EmbeddedSql], [RoutineCursors].
///
/// **The queries of built-in functions:** [FunctionQuery], [BuiltInStatements].
///
/// **The extension `tablefunc`:** [TablefuncBody], [Crosstab], [ConnectBy], [TablefuncCall].
///
/// **Errors:** [CallStack], [ErrorContext], [ErrorConditions].
///
/// [VariableCollations] has the collations of a routine's variables.
///
/// `DESIGN.md` in this folder has the invariants, and the reasons for them.
@NullMarked
package dev.mainstay.sql.routine;

import org.jspecify.annotations.NullMarked;
