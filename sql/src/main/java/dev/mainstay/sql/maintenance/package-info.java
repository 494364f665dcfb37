/// Keeps statistics and indexes in shape. [AnalyzeTables] runs ANALYZE, and [AutoAnalyze] decides
/// when a table needs it. [ReindexAndCluster] runs REINDEX and CLUSTER. [IndexUpgrade] rebuilds the
/// indexes that an older release has stored.
@NullMarked
package dev.mainstay.sql.maintenance;

import org.jspecify.annotations.NullMarked;
