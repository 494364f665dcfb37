/// Text search, which [TextSearchFunctions] registers.
///
/// - Values: [VectorFunctions], [QueryFunctions], and [QueryMatcher] for the operator `@@`.
@NullMarked
package dev.mainstay.sql.function.search;

import org.jspecify.annotations.NullMarked;
