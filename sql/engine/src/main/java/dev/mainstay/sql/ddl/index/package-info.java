/// Defines and rebuilds the indexes of one table. Start at [CreateIndex]. `ddl.table` passes new
/// indexes on to partitions, and `ddl.dispatch` runs the phases of concurrent builds.
///
/// - The parts of an index: [OperatorClasses], [IndexCollations].
/// - Constraints that have an index: [KeyConstraintDdl], [ExclusionDdl].
/// - Rebuilding: [Reindex].
@NullMarked
package dev.mainstay.sql.ddl.index;

import org.jspecify.annotations.NullMarked;
