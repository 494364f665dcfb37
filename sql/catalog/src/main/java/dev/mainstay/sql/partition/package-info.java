/// Finds the partitions that hold given keys. PostgreSQL's counterpart is `partbounds.c`.
///
/// - `PartitionMap`: the partitions of one table, in the order of their bounds
/// - `KeyOrder`: compares keys and bounds
///
/// `DESIGN.md` in this folder has the invariants, and the reasons for them.
@NullMarked
package dev.mainstay.sql.partition;

import org.jspecify.annotations.NullMarked;
