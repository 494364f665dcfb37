/// The totals that a node's sessions record for monitoring: [NodeStatistics], [DatabaseCounters],
/// [StatementTimes], [SubscriptionStatus].
@NullMarked
package dev.mainstay.sql.session.statistics;

import org.jspecify.annotations.NullMarked;
