/// The syntax tree of a statement. The records follow PostgreSQL's raw parse tree (`parsenodes.h`)
/// and keep its names, so that analysis can follow PostgreSQL's rules too. No name is resolved yet.
///
/// Start at [Statement]. Its kinds are [PreparableStmt] (queries and DML), [TableStmt],
/// [ObjectStmt], [RoleStmt] and [SessionStmt]. Queries consist of [Expression], [TableRef],
/// [ResTarget], [SortBy] and [WindowDef]; DDL of [TableElement], [AlterTableCmd], [TypeName] and
/// [DefElem]. [BlockStep] is the tree of PL/pgSQL. The other files are small enums and values.
///
/// A `location` is an offset in the statement's text, in characters from 0; -1 means unknown. The
/// list of an absent clause is empty, not null.
@NullMarked
package dev.mainstay.sql.ast;

import org.jspecify.annotations.NullMarked;
