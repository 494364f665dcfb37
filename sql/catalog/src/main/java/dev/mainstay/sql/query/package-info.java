/// A statement after analysis: names, types, operators and functions are resolved to oids, and
/// casts are explicit. The nodes follow PostgreSQL's `Query` and expression nodes. All are
/// immutable except [Query], which the analyzer fills.
///
/// Start at [Query], [RangeEntry] and [Expr]. [QueryTree] and [ExprTree] walk and rewrite them.
@NullMarked
package dev.mainstay.sql.query;

import org.jspecify.annotations.NullMarked;
