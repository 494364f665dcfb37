/// Limits the memory of SQL on a node's heap, which all sessions share with the store and the log.
/// Start at [NodeHeap]. [ForcedCollection] finds out how much of the heap is live. [CheckedText]
/// and [CheckedByteStream] ask for room before they copy a large value.
@NullMarked
package dev.mainstay.sql.memory;

import org.jspecify.annotations.NullMarked;
