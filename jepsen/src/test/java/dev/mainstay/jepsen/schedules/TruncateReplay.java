package dev.mainstay.jepsen.schedules;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/// Asks PostgreSQL what a snapshot holds of a table that was truncated later. PostgreSQL's TRUNCATE
/// hides those rows, so the steps are repeated with a DELETE under the same lock in its place. A
/// change of a column's type hides parents from the check of a foreign key too, and is replaced by
/// its lock alone.
final class TruncateReplay {
    private static final String DELETE =
            """
            do $$ declare emptied regclass; begin
              set local session_replication_role = replica;
              for emptied in
                with recursive tables (id) as (
                  select 'TABLE'::regclass::oid
                  union select conrelid from pg_constraint join tables on confrelid = id)
                select id from tables
              loop
                execute 'lock ' || emptied || '; delete from ' || emptied;
              end loop;
              set local session_replication_role = origin;
            end $$
            """;

    private static final Pattern REWRITE = Pattern.compile("alter table (parent) alter v type .*");

    private final List<ScheduleStep> steps = new ArrayList<>();
    private final Map<Character, Integer> latestPositions = new HashMap<>();
    private boolean hidesRows;

    void started(ScheduleStep step) {
        latestPositions.put(step.session(), steps.size());
        steps.add(step);
    }

    void answered(char session, StepOutcome outcome) {
        if (outcome.status().equals("TRUNCATE TABLE")) {
            int position = Objects.requireNonNull(latestPositions.get(session));
            var table = steps.get(position).text().replaceAll("^truncate | cascade$", "");
            steps.set(position, ScheduleStep.of(session, DELETE.replace("TABLE", table)));
            hidesRows = true;
        } else if (outcome.status().equals("ALTER TABLE")) {
            int position = Objects.requireNonNull(latestPositions.get(session));
            var rewrite = REWRITE.matcher(steps.get(position).text());
            if (rewrite.matches()) {
                var lock = rewrite.replaceFirst("do 'begin lock $1; end'");
                steps.set(position, ScheduleStep.of(session, lock));
                hidesRows = true;
            }
        }
    }

    /// Returns whether the steps so far end with these outcomes if TRUNCATE respects snapshots. No
    /// other sessions may be open on PostgreSQL.
    boolean endsWith(Map<Character, StepOutcome> wanted, SqlNodes postgres, SqlSchedule schedule)
            throws IOException {
        if (!hidesRows || wanted.isEmpty()) {
            return false;
        }
        var latest = new HashMap<Character, StepOutcome>();
        try (var sessions = new ScheduleSessions(postgres, schedule)) {
            for (var step : steps) {
                if (sessions.isWaiting(step.session())) {
                    return false;
                }
                sessions.start(step);
                latest.putAll(sessions.settleExactly());
            }
        }
        return latest.entrySet().containsAll(wanted.entrySet());
    }
}
