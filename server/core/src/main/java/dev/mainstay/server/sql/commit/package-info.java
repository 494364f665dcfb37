/// Connects SQL transactions to the replicated log: views, commits and their verdicts, asynchronous
/// commits, and waits for standbys. Start at [GatewayStore], which reads through [ReadViews] and
/// commits through [CommitSender]; both block in [GatewayWaits]. Bulk work goes through
/// [BulkCommands], which [BulkPacing] slows down and [RetriedCommand] keeps alive. [IntentCommands]
/// stages and folds large transactions, which queue at [FifoPermits].
@NullMarked
package dev.mainstay.server.sql.commit;

import org.jspecify.annotations.NullMarked;
