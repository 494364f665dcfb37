/// The workers of subscriptions, which run on the leader and read from a publisher through pgjdbc.
/// `sql.session.subscription.SubscriptionSession` writes what they read.
///
/// - `SubscriptionLauncher`: starts and stops a worker for each enabled subscription.
/// - `SubscriptionWorker`: connects, copies tables, applies changes, and retries after errors.
/// - `TableCopy`: the initial copy of one table.
/// - `ApplyLoop`: turns the publisher's transactions into local commits.
/// - `ChangeReceiver`: reads the replication stream, and answers the publisher.
/// - `PgOutputReader`: reads the fields of one message of `pgoutput`.
/// - `StreamedTransactions`: holds open transactions of `streaming = on` in files.
/// - `SourceConnector`: makes a JDBC connection from libpq's connection string.
/// - `PublisherConnection`: the commands and queries that go to a publisher.
/// - `PublisherWatchdog`: ends a command or a copy that the publisher no longer works on.
/// - `JdbcPublishers`: what DDL asks of a publisher.
@NullMarked
package dev.mainstay.server.subscription;

import org.jspecify.annotations.NullMarked;
