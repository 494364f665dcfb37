/// The statements that define routines, and the objects that are made of routines.
///
/// - Functions and procedures: [CreateRoutine], [AlterRoutine], [RoutineOptions],
///   [RoutineSignatures], [LibrarySymbols].
/// - Aggregates, operators and casts: [CreateAggregate], [OperatorDdl], [CastDdl].
@NullMarked
package dev.mainstay.sql.ddl.routine;

import org.jspecify.annotations.NullMarked;
