/// The plan steps of INSERT, UPDATE, DELETE and MERGE. Start at [ModifiedRows].
///
/// - Further steps and clauses: [MergedRows], [ViewRows], [ConflictAction], [ReturningList].
/// - Saving round trips to the leader: [NewRowLocks], [BatchDrawingRows], [EarlyEvaluation].
@NullMarked
package dev.mainstay.sql.table.modify;

import org.jspecify.annotations.NullMarked;
