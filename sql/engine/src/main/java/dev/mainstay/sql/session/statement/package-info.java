/// A statement before it runs: [StatementSource], [CompiledStatement], and a session's
/// [NamedStatements].
///
/// - Its plan: [Prepared].
/// - Its arguments and result: [BoundArguments], [StatementDescription], [ResultColumn],
///   [UtilityColumns], [CommandTag].
/// - CREATE TABLE AS and its like: [TableFromQuery].
@NullMarked
package dev.mainstay.sql.session.statement;

import org.jspecify.annotations.NullMarked;
