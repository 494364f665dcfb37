/// Temporary files, and a sorted map that moves from the heap into such files as it grows. Start at
/// [SpillMap].
///
/// - Files: [TempDirectory], [TempFile], [TempFileQuota].
/// - Sorting: [KeySorter] with [SortBuffer] and [KeyRun]; [RunMerge] for all that merge sorted
///   runs.
/// - The map: [SpillMap], [SpillCursor], [Version].
/// - The map's files: [SortedRun], [RunWriter], [RunPosition], [RunBlock], [RunCompaction],
///   [KeyFilter].
@NullMarked
package dev.mainstay.sql.spill;

import org.jspecify.annotations.NullMarked;
