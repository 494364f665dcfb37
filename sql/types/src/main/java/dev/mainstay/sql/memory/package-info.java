/// Limits the memory of SQL on a node's heap, which all sessions share with the store and the log.
/// Start at [NodeHeap]. [ForcedCollection] finds out how much of the heap is live. [CheckedText]
/// and [CheckedByteStream] ask for room before they copy a large value. [SqlThreads] gives all SQL
/// code the same stack, and [Containment] treats work outside a session like a statement.
/// [ParallelWorkers] limits the threads of parallel scans.
///
/// `DESIGN.md` in this folder has the invariants, and the reasons for them.
@NullMarked
package dev.mainstay.sql.memory;

import org.jspecify.annotations.NullMarked;
