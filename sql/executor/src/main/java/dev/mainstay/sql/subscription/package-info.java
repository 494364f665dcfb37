/// The parts of a subscription that need neither a session nor the network. PostgreSQL's
/// counterpart is `replication/logical/`.
///
/// - `ConnInfo`, `ConnInfoParser`: libpq's connection strings.
/// - `SubscriptionStore`: the keys that say how far a subscription has come.
/// - `RemoteRelation`: a table as the publisher describes it.
/// - `TableApplier`: applies the publisher's changes of one table.
@NullMarked
package dev.mainstay.sql.subscription;

import org.jspecify.annotations.NullMarked;
