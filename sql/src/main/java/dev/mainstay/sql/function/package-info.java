/// The built-in functions, operators, casts and aggregates: what PostgreSQL's catalog says of them
/// (`BuiltInProcedures`, `BuiltInOperators`, `BuiltInCasts`), and what they do ([Builtins]).
///
/// A function finds its implementation by the name of PostgreSQL's C function (`prosrc`, as
/// `int4pl`); one that has none is known, resolved as PostgreSQL does, and answers 0A000 when it is
/// called. Implementations are pure but for what they ask of their [CallSite]. Any thread.
///
/// Casts to and from the reg* types need no function: their codecs read and write names by
/// `Formats.names()`, which [Env#formats] must carry.
@NullMarked
package dev.mainstay.sql.function;

import org.jspecify.annotations.NullMarked;
