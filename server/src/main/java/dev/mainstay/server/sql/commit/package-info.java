/// Connects SQL transactions to the replicated log: views, commits and their verdicts, asynchronous
/// commits, and waits for standbys. Start at [GatewayStore].
@NullMarked
package dev.mainstay.server.sql.commit;

import org.jspecify.annotations.NullMarked;
