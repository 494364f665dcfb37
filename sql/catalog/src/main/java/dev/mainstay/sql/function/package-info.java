/// The built-in functions, operators, casts and aggregates. Start at [Builtins], the registry of
/// implementations; the subpackages hold most of them.
///
/// An implementation is registered under the name of PostgreSQL's C function (`prosrc`, such as
/// `int4pl`). A function without an implementation is still resolved as in PostgreSQL, and fails
/// with 0A000 when it is called. Implementations are pure except for what they get from their
/// [CallSite], and may run on any thread.
///
/// Casts to and from the reg* types need no function: their codecs convert names through
/// `Formats.names()`, which [Env#formats] must supply.
///
/// - Catalog data: [BuiltInProcedures], [BuiltInOperators], [BuiltInCasts], [NewerCast],
///   [Bindings], [DefaultOrders], [Extensions], [Procedure], [ProcedureCatalog], [OperatorCatalog],
///   [CastCatalog], [PolymorphicTypes].
/// - Calling convention: [Fn], [Aggregate], [CallSite], [RowColumn], [Env], [StrictArguments],
///   [RoutineCalls], [TriggerCalls].
/// - Collations: [CollatedOperators], [CollatedFunctions].
/// - Functions for all types: [CodecFunctions], [ComparisonFunctions], [GeneralFunctions],
///   [NameFunctions] with [IdentifierSplitter], and [HashFunctions] with [ValueHash], [JsonHash]
///   and [Lookup3]. [ColumnSize] measures any value.
@NullMarked
package dev.mainstay.sql.function;

import org.jspecify.annotations.NullMarked;
