/// Keeps statistics and indexes in shape. [AnalyzeTables] runs ANALYZE with its [VacuumOptions],
/// and [AutoAnalyze] decides when a table needs it. [ReindexAndCluster] runs REINDEX and CLUSTER.
/// [IndexUpgrade] rebuilds the indexes that an older release has stored. [VectorUpkeep] finds the
/// indexes that need a graph.
@NullMarked
package dev.mainstay.sql.maintenance;

import org.jspecify.annotations.NullMarked;
