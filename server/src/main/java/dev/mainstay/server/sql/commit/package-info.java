/// Connects SQL transactions to the replicated log: views, commits and their verdicts, asynchronous
/// commits, and waits for standbys. Start at [GatewayStore]. Bulk work goes through [BulkCommands],
/// which [BulkPacing] slows down and [RetriedCommand] keeps alive. [IntentCommands] stages and
/// folds large transactions. [ApplyWaits] waits for this node to apply the log.
@NullMarked
package dev.mainstay.server.sql.commit;

import org.jspecify.annotations.NullMarked;
