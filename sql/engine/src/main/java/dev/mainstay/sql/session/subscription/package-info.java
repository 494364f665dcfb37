/// The session in which a worker of a subscription writes. [SubscriptionSession] runs its
/// transactions, [SubscriptionChanges] applies the changes of rows, and [SubscriptionClient] stands
/// in for the client.
@NullMarked
package dev.mainstay.sql.session.subscription;

import org.jspecify.annotations.NullMarked;
