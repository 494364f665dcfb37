package dev.mainstay.sql.function.cluster;

import static dev.mainstay.sql.function.StrictArguments.bool;
import static dev.mainstay.sql.function.StrictArguments.int8;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.service.ReplicationSlots;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.Types;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// PostgreSQL's functions of physical replication slots.
public final class SlotFunctions {

    /// The index of `datoid` in the result of [#fields].
    public static final int DATABASE_FIELD = 3;

    private static final Pattern NAME = Pattern.compile("[a-z0-9_]*");
    private static final int MEGABYTE_BITS = 20;

    private SlotFunctions() {}

    public static void register(Builtins builtins) {
        builtins.many("pg_create_physical_replication_slot", SlotFunctions::create)
                .many("pg_copy_physical_replication_slot_a", SlotFunctions::copy)
                .many("pg_copy_physical_replication_slot_b", SlotFunctions::copy)
                .two("pg_replication_slot_advance", SlotFunctions::advance)
                .one("pg_drop_replication_slot", SlotFunctions::drop)
                .rows("pg_get_replication_slots", (call, _) -> list(call));
    }

    /// Returns the replication slots, after checking that the current role is a superuser or has
    /// REPLICATION.
    private static ReplicationSlots slots(CallSite call) {
        var backend = call.env().session().backend();
        var role = call.env().catalog().role(backend.currentRole());
        if (!backend.isSuperuser() && (role == null || !role.replicates())) {
            throw new SqlException(
                    SqlState.INSUFFICIENT_PRIVILEGE,
                    "must be superuser or replication role to use replication slots");
        }
        return call.env().engine().slots();
    }

    private static long number(Env env, String setting) {
        return Long.parseLong(Objects.requireNonNull(env.session().backend().rawSetting(setting)));
    }

    private static String newName(@Nullable Object given, boolean isTemporary) {
        var name = String.valueOf(given);
        if (name.isEmpty()) {
            throw new SqlException(
                    SqlState.INVALID_NAME, "replication slot name \"\" is too short");
        }
        if (!NAME.matcher(name).matches()) {
            throw new SqlException(
                            SqlState.INVALID_NAME,
                            "replication slot name \"" + name + "\" contains invalid character")
                    .withHint(
                            "Replication slot names may only contain lower case letters, numbers,"
                                    + " and the underscore character.");
        }
        if (isTemporary) {
            throw SqlException.unsupported("a temporary replication slot");
        }
        return name;
    }

    private static Object create(CallSite call, @Nullable Object[] arguments) {
        var slots = slots(call);
        var name = newName(arguments[0], bool(arguments[2]));
        long most = number(call.env(), "max_replication_slots");
        return answer(name, slots.create(name, bool(arguments[1]), most));
    }

    /// Copies a physical slot. As in PostgreSQL, the result has no LSN.
    private static Object copy(CallSite call, @Nullable Object[] arguments) {
        var slots = slots(call);
        var name = newName(arguments[1], arguments.length > 2 && bool(arguments[2]));
        slots.copy(String.valueOf(arguments[0]), name, number(call.env(), "max_replication_slots"));
        return answer(name, null);
    }

    private static Object advance(CallSite call, @Nullable Object name, @Nullable Object lsn) {
        return answer(name, slots(call).advance(String.valueOf(name), int8(lsn)));
    }

    private static Object drop(CallSite call, @Nullable Object name) {
        slots(call).drop(String.valueOf(name));
        return "";
    }

    private static Object answer(@Nullable Object name, @Nullable Long lsn) {
        return new PgRecord(
                Oids.RECORD, types(Oids.NAME, Oids.PG_LSN), new @Nullable Object[] {name, lsn});
    }

    private static List<PgType> types(int... oids) {
        return IntStream.of(oids).mapToObj(Types::get).toList();
    }

    /// Returns how many bytes can be written before the slot is invalidated, or null if there is no
    /// limit.
    private static @Nullable Long safeBytes(Env env, ReplicationSlots.SlotStatus slot) {
        long megabytes = number(env, "max_slot_wal_keep_size");
        var lsn = slot.lsn();
        return megabytes < 0 || lsn == null
                ? null
                : (Long)
                        (lsn
                                + (megabytes << MEGABYTE_BITS)
                                - env.engine().cluster().position().lsn());
    }

    /// Returns the slot's row of `pg_get_replication_slots()`.
    public static @Nullable Object[] fields(Env env, ReplicationSlots.SlotStatus slot) {
        return new @Nullable Object[] {
            slot.name(),
            null,
            "physical",
            null,
            false,
            false,
            null,
            null,
            null,
            slot.lsn(),
            null,
            slot.status(),
            safeBytes(env, slot),
            false
        };
    }

    private static Iterator<@Nullable Object> list(CallSite call) {
        var types =
                types(
                        Oids.NAME,
                        Oids.NAME,
                        Oids.TEXT,
                        Oids.OID,
                        Oids.BOOL,
                        Oids.BOOL,
                        Oids.INT4,
                        Oids.XID,
                        Oids.XID,
                        Oids.PG_LSN,
                        Oids.PG_LSN,
                        Oids.TEXT,
                        Oids.INT8,
                        Oids.BOOL);
        var rows = new ArrayList<@Nullable Object>();
        for (var slot : call.env().engine().slots().all()) {
            rows.add(new PgRecord(Oids.RECORD, types, fields(call.env(), slot)));
        }
        return rows.iterator();
    }
}
