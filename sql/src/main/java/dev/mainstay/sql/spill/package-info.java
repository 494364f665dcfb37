/// Temporary files, and a sorted map that moves from the heap into such files as it grows. Start at
/// [SpillMap].
///
/// - Files: [TempFile], [TempFileQuota].
/// - The map: [SpillMap], [SpillCursor], [Version].
/// - The map's files: [SortedRun], [RunWriter], [RunPosition], [RunBlock], [RunMerger],
///   [KeyFilter].
@NullMarked
package dev.mainstay.sql.spill;

import org.jspecify.annotations.NullMarked;
