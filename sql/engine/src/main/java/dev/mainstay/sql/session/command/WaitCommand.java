package dev.mainstay.sql.session.command;

import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.ast.SessionStmt.WaitStmt;
import dev.mainstay.sql.error.ClusterWait;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.error.WaitEvent;
import dev.mainstay.sql.session.RunningStatement;
import dev.mainstay.sql.session.SessionContext;
import dev.mainstay.sql.session.statement.UtilityColumns;
import dev.mainstay.sql.setting.SettingRules;
import dev.mainstay.sql.txn.LostPositions;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Executes WAIT FOR LSN, which returns when this node has applied the commits up to an LSN.
///
/// Without a mode it also works on the leader, so a client that has an LSN need not know which node
/// leads. What a node has applied is also on its disk, so all modes wait for the same event unless
/// local reads are paused or delayed.
final class WaitCommand {

    private static final Duration POLL = Duration.ofNanos(500_000);
    private static final String PRIMARY = "primary_flush";

    private final SessionContext context;

    /// The options of the statement.
    ///
    /// @param mode empty if none was given
    private record Options(String mode, long timeoutMillis, boolean isThrowing) {}

    WaitCommand(SessionContext context) {
        this.context = context;
    }

    RunningStatement run(WaitStmt statement) {
        long target =
                (Long) Types.get(Oids.PG_LSN).codec().parse(statement.lsn(), -1, Formats.DEFAULT);
        var options = options(statement.options());
        boolean isFixed = !context.modes.current().isolation().equals("read committed");
        if (isFixed && context.block.begun() != null) {
            throw SqlErrors.wrongState(
                            "WAIT FOR must be called without an active or registered snapshot")
                    .withDetail(
                            "WAIT FOR cannot be executed from a function or procedure, nor within a"
                                    + " transaction with an isolation level higher than READ"
                                    + " COMMITTED.");
        }
        var rows = new ArrayList<@Nullable Object[]>();
        rows.add(new @Nullable Object[] {await(target, options)});
        LostPositions.checkLsn(context.node.transactions().store(), target);
        return RunningStatement.of(UtilityColumns.WAIT, rows.iterator(), "WAIT");
    }

    private static Options options(List<DefElem> given) {
        var seen = new HashSet<String>();
        var mode = "";
        long timeout = 0;
        boolean isThrowing = true;
        for (var option : given) {
            var text = option.text();
            if (!seen.add(option.defname())) {
                throw StatementErrors.conflictingOptions().at(option.location() + 1);
            }
            switch (option.defname()) {
                case "mode" -> mode = mode(option);
                case "timeout" -> timeout = timeout(text == null ? "" : text);
                case "no_throw" -> isThrowing = "false".equals(text) || "off".equals(text);
                default ->
                        throw SqlErrors.syntax("option \"" + option.defname() + "\" not recognized")
                                .at(option.location() + 1);
            }
        }
        return new Options(mode, timeout, isThrowing);
    }

    private static String mode(DefElem option) {
        var text = String.valueOf(option.text());
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "standby_replay", "standby_write", "standby_flush", PRIMARY ->
                    text.toLowerCase(Locale.ROOT);
            default ->
                    throw SqlErrors.invalidParameter(
                                    "unrecognized value for WAIT option \"mode\": \"" + text + "\"")
                            .at(option.location() + 1);
        };
    }

    private static long timeout(String text) {
        try {
            return SettingRules.millis("timeout", text);
        } catch (SqlException e) {
            throw SqlErrors.invalidParameter(
                    text.startsWith("-")
                            ? "timeout cannot be negative"
                            : "invalid timeout value: \"" + text + "\"");
        }
    }

    private String await(long target, Options options) {
        boolean isForPrimary = options.mode.equals(PRIMARY);
        if (isForPrimary && context.role.isStandby()) {
            throw SqlErrors.wrongState("recovery is in progress")
                    .withHint(
                            "Waiting for primary_flush can only be done on a primary server. Use"
                                    + " standby_flush mode on a standby server.");
        }
        var deadline = Deadline.in(Duration.ofMillis(options.timeoutMillis));
        while (true) {
            boolean isForStandby = !options.mode.isEmpty() && !isForPrimary;
            if (isForStandby && !context.role.isInRecovery()) {
                return notInRecovery(options);
            }
            long now = reached(options);
            if (Long.compareUnsigned(now, target) >= 0) {
                return "success";
            }
            if (options.timeoutMillis > 0 && deadline.hasPassed()) {
                return timedOut(target, now, options);
            }
            var _ = ClusterWait.withoutDeadline(WaitEvent.LOG_APPLY).pause(POLL);
        }
    }

    private long reached(Options options) {
        boolean isForQueries = options.mode.isEmpty() || options.mode.equals("standby_replay");
        var held = isForQueries && context.role.isStandby() ? context.backend.heldAt() : null;
        return held == null ? context.node.transactions().store().lsn() : held.lsn();
    }

    private static String notInRecovery(Options options) {
        if (!options.isThrowing) {
            return "not in recovery";
        }
        throw SqlErrors.wrongState("recovery is not in progress")
                .withHint(
                        "Waiting for the %s LSN can only be executed during recovery."
                                .formatted(options.mode));
    }

    private static String timedOut(long target, long now, Options options) {
        if (!options.isThrowing) {
            return "timeout";
        }
        var mode = options.mode.isEmpty() ? "standby_replay" : options.mode;
        var what =
                switch (mode) {
                    case "standby_replay" -> "replayed";
                    case "standby_write" -> "written";
                    default -> "flushed";
                };
        throw new SqlException(
                SqlState.QUERY_CANCELED,
                "timed out while waiting for target LSN %s to be %s; current %s LSN %s"
                        .formatted(shown(target), what, mode, shown(now)));
    }

    private static String shown(long position) {
        return "%X/%08X".formatted(position >>> 32, position & 0xFFFF_FFFFL);
    }
}
