package dev.mainstay.jepsen.schedules;

import dev.mainstay.jepsen.schedules.Adjustment.Kind;
import java.util.List;

/// The statements that make PostgreSQL behave as Mainstay is meant to, where the two differ on
/// purpose. PostgreSQL still computes the answers.
final class Substitutes {
    static final String CHANGE_OF_TYPE = "alter table (\\w+) alter \\w+ type .*";

    /// Empties a table as TRUNCATE CASCADE does, but leaves the rows to older snapshots.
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

    private static final String REINDEX =
            """
            do $$ begin
              perform 'INDEX'::text::regclass;
              lock tagged in exclusive mode;
              perform 'INDEX'::text::regclass;
            end $$
            """;

    /// A transaction catches up with the catalogs when it takes a lock that it does not hold yet.
    private static final String REFRESH_CACHES =
            """
            do $$ begin
              lock pg_catalog.pg_am in row share mode;
              raise 'release the lock';
            exception when raise_exception then
            end $$
            """;

    private Substitutes() {}

    /// Prepares the step's session before the first round.
    static void prepare(AcceptedDifference reason, WireSession wire) {
        if (reason == AcceptedDifference.PARENT_NOT_LOCKED) {
            // The row violates the partition's bound, which the session has cached afterwards.
            var _ = wire.run("insert into part_1 values (0, 0)");
        }
    }

    static StepOutcome run(AcceptedDifference reason, String text, WireSession wire) {
        return switch (reason) {
            case PARENT_NOT_LOCKED -> wire.run(text);
            case KEY_SHARE_DOES_NOT_WAIT -> wire.run(text.replace("for key share", "for share"));
            case NO_WAIT_AS_IN_15 -> wire.run("select false");
            case LATER_SERIALIZATION_FAILURE, NEEDLESS_SERIALIZATION_FAILURE ->
                    wire.run("begin isolation level repeatable read");
            case REINDEX_LOCKS_TABLE ->
                    tagged(
                            "REINDEX",
                            wire.run(REINDEX.replace("INDEX", text.replace("reindex index ", ""))));
            case SNAPSHOT_BEFORE_TRUNCATE -> runKeepingOldRows(text, wire);
            case STALE_CATALOG_CACHE -> {
                var _ = wire.run(REFRESH_CACHES);
                yield wire.run(text);
            }
            case UNCHANGED_KEY_NOT_CHECKED -> {
                var _ = wire.run("set session_replication_role = replica");
                var outcome = wire.run(text);
                var _ = wire.run("reset session_replication_role");
                yield outcome;
            }
            case ORDER_OF_DEFERRED_ERRORS -> {
                var check = wire.run("set constraints late_u_key immediate");
                var outcome = wire.run(text);
                yield check.isError() ? check : outcome;
            }
            default -> throw new IllegalArgumentException(reason + " has no substitute");
        };
    }

    /// Does, after the last round, what an adjustment has left undone.
    static void complete(Adjustment adjustment, RecordedRun run, WireSession wire) {
        var step = adjustment.step();
        if (adjustment.kind() == Kind.END_BUILD && step.matches("reindex .*")) {
            var index = step.text().replace("reindex index concurrently ", "");
            var _ =
                    wire.run(
                            "drop index if exists %1$s_ccnew, %1$s_ccnew1, %1$s_ccnew2"
                                    .formatted(index));
        } else if (adjustment.reason() == AcceptedDifference.SNAPSHOT_BEFORE_TRUNCATE
                && step.matches(CHANGE_OF_TYPE)
                && run.transactionOf(step).hasCommitted()) {
            var _ = wire.run(step.text());
        }
    }

    private static StepOutcome runKeepingOldRows(String text, WireSession wire) {
        if (text.matches(CHANGE_OF_TYPE)) {
            return tagged(
                    "ALTER TABLE",
                    wire.run(text.replaceFirst(CHANGE_OF_TYPE, "do 'begin lock $1; end'")));
        }
        var table = text.replaceAll("^truncate | cascade$", "");
        return tagged("TRUNCATE TABLE", wire.run(DELETE.replace("TABLE", table)));
    }

    private static StepOutcome tagged(String tag, StepOutcome outcome) {
        return outcome.isError() ? outcome : StepOutcome.success(tag, List.of());
    }
}
