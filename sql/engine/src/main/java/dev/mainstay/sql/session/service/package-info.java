/// Implements what built-in functions ask of their session and of the sessions of other members.
/// [SessionServiceFactory] assembles the services.
///
/// - This session: [SessionLargeObjects], [SessionCursorPositions], [SessionStatisticsEditor],
///   [AlterNode].
/// - Requests to other members: [SessionSignals], [SubscriptionSignals], [LoadedKeySignals],
///   [OpenSnapshots].
@NullMarked
package dev.mainstay.sql.session.service;

import org.jspecify.annotations.NullMarked;
