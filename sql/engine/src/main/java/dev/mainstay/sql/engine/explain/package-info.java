/// Runs EXPLAIN ([ExplainRun]) and `auto_explain` ([AutoExplainedRows]), with the
/// [StepMeasurements] of the executor.
@NullMarked
package dev.mainstay.sql.engine.explain;

import org.jspecify.annotations.NullMarked;
