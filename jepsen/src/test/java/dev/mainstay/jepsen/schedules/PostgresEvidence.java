package dev.mainstay.jepsen.schedules;

import java.io.IOException;
import java.util.Collection;

/// Asks PostgreSQL why the sessions of a replay wait or fail.
record PostgresEvidence(ScheduleSessions sessions) {
    /// Returns whether one of the outcomes reports a deadlock whose cycle includes the session.
    boolean isInDeadlock(char session, Collection<StepOutcome> outcomes) {
        var member = "Process %d waits".formatted(sessions.wire(session).processId());
        return outcomes.stream()
                .anyMatch(
                        outcome -> outcome.isError("40P01") && outcome.message().contains(member));
    }

    boolean waitsForOldSnapshots(char session) throws IOException {
        var query = "select phase from pg_stat_progress_create_index where pid = %d";
        return sessions.askMonitor(session, query).contains("waiting for old snapshots");
    }

    /// Returns whether this is PostgreSQL 17 or later, and the session holds two modes of a lock
    /// for which another session waits.
    boolean mayHavePassedWaiters(char session) throws IOException {
        var query =
                """
                select 1 from pg_locks own join pg_locks other
                  on (own.locktype, own.relation, own.objid) is not distinct from
                    (other.locktype, other.relation, other.objid)
                where own.pid = %d and own.granted and not other.granted
                  and own.locktype in ('relation', 'advisory')
                  and current_setting('server_version_num')::int >= 170000
                group by other.pid having count(*) > 1
                """;
        return !sessions.askMonitor(session, query).isEmpty();
    }
}
