/// The statements that define logical replication.
///
/// - Publications: [PublicationDdl], [PublicationMemberDdl], [RowFilterAnalysis],
///   [ReplicaIdentityDdl].
/// - Subscriptions: [SubscriptionDdl], [SubscriptionOptions], [SubscriptionDraft].
@NullMarked
package dev.mainstay.sql.ddl.replication;

import org.jspecify.annotations.NullMarked;
