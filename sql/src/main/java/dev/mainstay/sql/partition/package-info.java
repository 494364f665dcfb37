/// Finds the partitions that hold given keys. PostgreSQL's counterpart is `partbounds.c`.
///
/// - `PartitionMap`: the partitions of one table, in the order of their bounds
/// - `KeyOrder`: compares keys and bounds
@NullMarked
package dev.mainstay.sql.partition;

import org.jspecify.annotations.NullMarked;
