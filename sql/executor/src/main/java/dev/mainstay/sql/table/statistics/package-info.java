/// Counts the use of tables, and samples their rows.
///
/// - For monitoring: [TableCounts], [ImplicitScans].
/// - For ANALYZE: [RowSampler], [ExpressionSampler], [ModifiedRowCounts].
@NullMarked
package dev.mainstay.sql.table.statistics;

import org.jspecify.annotations.NullMarked;
