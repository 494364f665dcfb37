/// Sequence values. They are allocated outside transactions, so no session waits for another, and a
/// value is never returned twice, even after a rollback. Start at [SequenceAllocator].
@NullMarked
package dev.mainstay.sql.sequence;

import org.jspecify.annotations.NullMarked;
