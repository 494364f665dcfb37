package dev.mainstay.sql.function.cluster;

import static dev.mainstay.sql.function.StrictArguments.bool;
import static dev.mainstay.sql.function.StrictArguments.int4;
import static dev.mainstay.sql.function.cluster.MemberFunctions.cluster;

import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.service.ArchiveService;
import dev.mainstay.sql.service.Cluster;
import dev.mainstay.sql.type.Interval;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// PostgreSQL's functions for WAL positions and recovery, some of which work only on a standby or
/// only on the leader.
public final class RecoveryFunctions {

    private static final long MILLI = 1_000;
    private static final int POINT_NAME_BYTES_MAX = 63;

    private RecoveryFunctions() {}

    public static void register(Builtins builtins) {
        for (var name : new String[] {"", "flush_", "insert_"}) {
            builtins.zero("pg_current_wal_" + name + "lsn", RecoveryFunctions::current);
        }
        builtins.zero(
                        "pg_last_wal_receive_lsn",
                        call -> isInRecovery(call) ? cluster(call).position().lsn() : null)
                .zero(
                        "pg_last_wal_replay_lsn",
                        call -> isInRecovery(call) ? replayed(call).lsn() : null)
                .zero(
                        "pg_last_xact_replay_timestamp",
                        call -> isInRecovery(call) ? replayed(call).micros() : null)
                .zero("pg_is_wal_replay_paused", call -> inRecovery(call, isPaused(call)))
                .zero(
                        "pg_get_wal_replay_pause_state",
                        call -> inRecovery(call, isPaused(call) ? "paused" : "not paused"))
                .zero("pg_wal_replay_pause", call -> pause(call, true))
                .zero("pg_wal_replay_resume", call -> pause(call, false))
                .two("pg_promote", RecoveryFunctions::promote)
                .zero("ha_staleness", RecoveryFunctions::staleness)
                .many("ha_switchover", RecoveryFunctions::switchOver)
                .zero("pg_switch_wal", RecoveryFunctions::switchSegment)
                .one("pg_create_restore_point", RecoveryFunctions::createRestorePoint)
                .two("pg_backup_start", (call, _, _) -> onLeader(call, "pg_backup_start"));
    }

    private static boolean isInRecovery(CallSite call) {
        return call.env().session().backend().isInRecovery();
    }

    private static Object current(CallSite call) {
        checkLeader(call);
        return cluster(call).position().lsn();
    }

    /// Returns the position that queries on this node see.
    private static Cluster.Position replayed(CallSite call) {
        var held = call.env().session().backend().heldAt();
        return held == null ? cluster(call).position() : held;
    }

    private static boolean isPaused(CallSite call) {
        return call.env().session().current().transaction().store().replay().isPaused();
    }

    private static Object pause(CallSite call, boolean isPaused) {
        inRecovery(call, "");
        if (isPaused && "off".equals(call.env().setting("ha.allow_voter_pause")) && votes(call)) {
            throw SqlErrors.wrongState("recovery cannot be paused on a member that votes")
                    .withDetail("ha.allow_voter_pause is off.");
        }
        var replay = call.env().session().current().transaction().store().replay();
        if (isPaused) {
            replay.pause();
        } else {
            replay.resume();
        }
        return "";
    }

    private static boolean votes(CallSite call) {
        var self = cluster(call).self();
        return cluster(call).nodes().stream()
                .anyMatch(node -> node.name().equals(self) && node.votes());
    }

    /// Throws if the session is on a standby. A session that can write may ask for the position of
    /// its commits, wherever the leader is.
    private static void checkLeader(CallSite call) {
        if (call.env().session().backend().isStandby()) {
            throw inProgress("WAL control functions");
        }
    }

    /// Returns the error `recovery is in progress`.
    ///
    /// @param what the operation that cannot be executed, for the hint
    static SqlException inProgress(String what) {
        return SqlErrors.wrongState("recovery is in progress")
                .withHint(what + " cannot be executed during recovery.");
    }

    private static Object switchSegment(CallSite call) {
        checkLeader(call);
        var archive = archive(call);
        return archive == null ? current(call) : (Object) archive.switchSegment();
    }

    private static Object createRestorePoint(CallSite call, @Nullable Object argument) {
        checkLeader(call);
        var name = String.valueOf(argument);
        if (name.getBytes(StandardCharsets.UTF_8).length > POINT_NAME_BYTES_MAX) {
            throw SqlErrors.invalidParameter(
                    "value too long for restore point (maximum %d characters)"
                            .formatted(POINT_NAME_BYTES_MAX));
        }
        var archive = archive(call);
        return archive == null ? current(call) : (Object) archive.createRestorePoint(name);
    }

    /// Returns null if the cluster does not archive. Like PostgreSQL, the functions then still
    /// succeed.
    private static @Nullable ArchiveService archive(CallSite call) {
        return "on".equals(call.env().setting("archive_mode")) ? cluster(call).archive() : null;
    }

    private static Object onLeader(CallSite call, String what) {
        checkLeader(call);
        throw SqlException.unsupported(what);
    }

    private static Object inRecovery(CallSite call, Object answer) {
        if (isInRecovery(call)) {
            return answer;
        }
        throw SqlErrors.wrongState("recovery is not in progress")
                .withHint("Recovery control functions can only be executed during recovery.");
    }

    private static @Nullable Object staleness(CallSite call) {
        long millis = cluster(call).stalenessMillis();
        boolean isHeld = call.env().session().backend().heldAt() != null;
        return millis < 0 || isHeld ? null : new Interval(0, 0, millis * MILLI);
    }

    private static Duration patience(int seconds) {
        if (seconds <= 0) {
            throw SqlErrors.numberOutOfRange("\"wait_seconds\" must not be negative or zero");
        }
        return Duration.ofSeconds(seconds);
    }

    private static Object promote(CallSite call, @Nullable Object wait, @Nullable Object seconds) {
        inRecovery(call, "");
        var patience = patience(int4(seconds));
        return switchOver(call, cluster(call).self(), bool(wait), patience) != null;
    }

    private static @Nullable Object switchOver(CallSite call, @Nullable Object[] arguments) {
        var target = arguments[0] instanceof String name ? name : null;
        boolean waits = !(arguments[1] instanceof Boolean wait) || wait;
        int seconds = arguments[2] instanceof Integer given ? given : 60;
        return switchOver(call, target, waits, patience(seconds));
    }

    private static @Nullable String switchOver(
            CallSite call, @Nullable String target, boolean waits, Duration patience) {
        var cluster = cluster(call);
        call.env().session().retries().beforeLastingEffect();
        call.env().session().auditLog().record("ha.switchover", target == null ? "" : target);
        if (!waits) {
            cluster.beginSwitchOver(target, patience);
            return target == null ? "" : target;
        }
        var leader = cluster.switchOver(target, patience);
        if (leader == null) {
            call.env()
                    .sendNotice(
                            Notice.warning(
                                    SqlState.WARNING,
                                    "server did not promote within %d seconds"
                                            .formatted(patience.toSeconds())));
        }
        return leader;
    }
}
