package dev.mainstay.sql.session.service;

import dev.mainstay.sql.service.ExtensionScript;
import dev.mainstay.sql.service.ServerRows;
import dev.mainstay.sql.service.SessionServices;
import dev.mainstay.sql.session.SessionContext;
import dev.mainstay.sql.session.client.AuditedChange;

/// Assembles the [SessionServices] of a new session.
public final class SessionServiceFactory {

    private SessionServiceFactory() {}

    public static SessionServices create(SessionContext session, ServerRows views) {
        return new SessionServices(
                session.backend,
                session.identity,
                session.node,
                session.locks,
                session.listening,
                views,
                session::transaction,
                (function, detail) -> session.client.audit(new AuditedChange(function, detail)),
                new SessionSignals(session),
                session.slots,
                new SubscriptionSignals(session),
                new AlterNode(session),
                new SessionLargeObjects(session),
                new SessionCursorPositions(session),
                new SessionStatisticsEditor(session),
                session.attempt,
                new ExtensionScript(),
                session.progress);
    }
}
