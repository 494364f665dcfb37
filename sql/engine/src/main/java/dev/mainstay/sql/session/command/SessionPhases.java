package dev.mainstay.sql.session.command;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.service.Phases;
import dev.mainstay.sql.session.SessionContext;

/// Runs a statement as several transactions of its session. The table lock that spans them ends
/// with [#close]. One transaction is always open, as the rest of the session expects.
final class SessionPhases implements Phases, AutoCloseable {

    private static final int ATTEMPTS = 20;

    private final SessionContext context;

    SessionPhases(SessionContext context) {
        this.context = context;
    }

    @Override
    public void run(Runnable work) {
        // The open transaction has the session's default isolation, and has written nothing.
        context.endInside(true);
        for (int attempt = 1; ; attempt++) {
            try {
                context.modes.setIsolation("read committed");
                context.beginStatement(true);
                context.cancellation.check();
                work.run();
                context.endInside(true);
                return;
            } catch (SqlException e) {
                if (e.state() != SqlState.T_R_SERIALIZATION_FAILURE || attempt == ATTEMPTS) {
                    throw e;
                }
                context.endInside(false);
            }
        }
    }

    @Override
    public void close() {
        context.sessionLocks.releaseTables();
    }
}
