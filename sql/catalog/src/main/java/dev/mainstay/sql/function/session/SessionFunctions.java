package dev.mainstay.sql.function.session;

import static dev.mainstay.sql.function.StrictArguments.int8;

import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.service.Backend;
import dev.mainstay.sql.service.BackendSignals.Signal;
import dev.mainstay.sql.service.Backends;
import dev.mainstay.sql.service.NotificationChannels;
import dev.mainstay.sql.setting.ServerVersion;
import dev.mainstay.sql.txn.RunningTransactions;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgSnapshot;
import dev.mainstay.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Functions for the session's identity and settings, and for signalling other sessions.
public final class SessionFunctions {

    private SessionFunctions() {}

    public static void register(Builtins builtins) {
        builtins.zero(
                        "pgsql_version",
                        call ->
                                ServerVersion.of(
                                                String.valueOf(
                                                        call.env().setting(ServerVersion.SETTING)))
                                        .full())
                .two(
                        "ha_current_of",
                        (call, cursor, table) ->
                                call.env()
                                        .session()
                                        .cursors()
                                        .currentRow(
                                                String.valueOf(cursor),
                                                ((Long) Objects.requireNonNull(table)).intValue()))
                .zero("current_user", call -> call.env().session().identity().currentUser())
                .zero("session_user", call -> call.env().session().identity().sessionUser())
                .zero("current_database", call -> backend(call).database())
                .zero("current_query", call -> backend(call).queryText())
                .zero("system_user", call -> backend(call).systemUser())
                .zero("pg_backend_pid", call -> backend(call).processId())
                .zero("pg_trigger_depth", call -> call.env().triggers().depth())
                .zero("pg_is_in_recovery", call -> backend(call).isInRecovery())
                .zero("pg_client_encoding", call -> call.env().setting("client_encoding"))
                .zero("getdatabaseencoding", _ -> "UTF8")
                .zero("pg_jit_available", _ -> false)
                .zero("pg_export_snapshot", call -> call.env().session().backend().exportSnapshot())
                .zero("pg_current_xact_id", SessionFunctions::transactionId)
                .zero(
                        "pg_current_xact_id_if_assigned",
                        call -> transaction(call).hasId() ? transaction(call).shownId() : null)
                .zero("pg_current_snapshot", call -> snapshot(transaction(call)))
                .zero("pg_postmaster_start_time", call -> backends(call).startMicros())
                .zero("pg_conf_load_time", call -> backends(call).startMicros())
                .one("pg_cancel_backend", SessionFunctions::cancel)
                .zero("pg_stat_statements_reset", SessionFunctions::forgetStatements)
                .two("ha_cancel", (call, member, id) -> send(call, Signal.CANCEL, member, id))
                .two("ha_terminate", (call, member, id) -> send(call, Signal.TERMINATE, member, id))
                .two("pg_terminate_backend", SessionFunctions::terminate)
                .one("show_config_by_name", (call, name) -> setting(call, of(name).toString()))
                .two("show_config_by_name_missing_ok", SessionFunctions::setting)
                .many("set_config_by_name", SessionFunctions::set);
        registerOutcomes(builtins);
        for (boolean isServer : new boolean[] {false, true}) {
            var name = isServer ? "inet_server_" : "inet_client_";
            builtins.zero(name + "addr", call -> host(call, isServer))
                    .zero(
                            name + "port",
                            call -> {
                                var address = backend(call).address(isServer);
                                return address == null ? null : address.port();
                            });
        }
        registerChannels(builtins);
    }

    private static void registerOutcomes(Builtins builtins) {
        builtins.one("pg_xact_status", (call, id) -> backend(call).transactionStatus(int8(id)))
                // NULL where the outcome is unknown, so that no comparison with a word holds.
                .one("ha_outcome", (call, key) -> backend(call).outcome(of(key).toString(), 0))
                .two(
                        "ha_outcome_since",
                        (call, key, since) ->
                                Objects.requireNonNullElse(
                                        backend(call).outcome(of(key).toString(), int8(since)),
                                        "unknown"));
    }

    private static @Nullable Object host(CallSite call, boolean isServer) {
        var address = backend(call).address(isServer);
        return address == null
                ? null
                : Types.get(Oids.INET).codec().parse(address.host(), -1, call.env().formats());
    }

    private static void registerChannels(Builtins builtins) {
        builtins.two("pg_notify", SessionFunctions::notify)
                .rows(
                        "pg_listening_channels",
                        (call, _) ->
                                new ArrayList<@Nullable Object>(channels(call).listening())
                                        .iterator())
                .zero("pg_notification_queue_usage", _ -> 0.0);
    }

    private static Object transactionId(CallSite call) {
        if (backend(call).isStandby() && !transaction(call).hasId()) {
            throw new SqlException(
                    SqlState.READ_ONLY_SQL_TRANSACTION,
                    "cannot execute pg_current_xact_id() during recovery");
        }
        return transaction(call).shownId();
    }

    private static PgSnapshot snapshot(Transaction transaction) {
        var hidden = RunningTransactions.hiddenFrom(transaction);
        var running = hidden.running();
        long max = hidden.next();
        // As in PostgreSQL, xmax follows an id that has ended.
        while (running.remove(max - 1)) {
            max--;
        }
        return new PgSnapshot(running.isEmpty() ? max : running.first(), max, List.copyOf(running));
    }

    private static Transaction transaction(CallSite call) {
        return call.env().session().current().transaction();
    }

    private static Backend backend(CallSite call) {
        return call.env().session().backend();
    }

    private static Backends backends(CallSite call) {
        return call.env().session().backends();
    }

    private static NotificationChannels channels(CallSite call) {
        return call.env().session().channels();
    }

    /// Returns an argument of a strict function, which cannot be null.
    private static Object of(@Nullable Object argument) {
        if (argument == null) {
            throw new IllegalArgumentException("null");
        }
        return argument;
    }

    private static Object cancel(CallSite call, @Nullable Object process) {
        return send(call, Signal.CANCEL, null, process);
    }

    private static Object terminate(
            CallSite call, @Nullable Object process, @Nullable Object timeout) {
        if ((Long) of(timeout) < 0) {
            throw SqlErrors.numberOutOfRange("\"timeout\" must not be negative");
        }
        return send(call, Signal.TERMINATE, null, process);
    }

    private static boolean send(
            CallSite call, Signal signal, @Nullable Object member, @Nullable Object process) {
        int id = (Integer) of(process);
        return call.env().session().signals().send(signal, (String) member, id) || absent(call, id);
    }

    private static Object forgetStatements(CallSite call) {
        backends(call).resetStatementStatistics();
        return "";
    }

    private static boolean absent(CallSite call, int process) {
        call.env()
                .sendNotice(
                        Notice.warning(
                                SqlState.WARNING,
                                "PID " + process + " is not a PostgreSQL backend process"));
        return false;
    }

    private static Object setting(CallSite call, String name) {
        var value = call.env().setting(name);
        if (value == null) {
            throw ObjectErrors.noSetting(name);
        }
        return value;
    }

    private static @Nullable Object setting(
            CallSite call, @Nullable Object name, @Nullable Object isMissingFine) {
        var text = of(name).toString();
        return (Boolean) of(isMissingFine) ? call.env().setting(text) : setting(call, text);
    }

    private static Object set(CallSite call, @Nullable Object[] arguments) {
        var name = arguments[0];
        if (name == null) {
            throw SqlErrors.nullNotAllowed("SET requires parameter name");
        }
        var value = arguments[1];
        boolean isLocal = arguments[2] instanceof Boolean local && local;
        return call.env().set(name.toString(), value == null ? null : value.toString(), isLocal);
    }

    private static Object notify(
            CallSite call, @Nullable Object channel, @Nullable Object payload) {
        channels(call)
                .send(
                        channel == null ? "" : channel.toString(),
                        payload == null ? "" : payload.toString());
        return "";
    }
}
