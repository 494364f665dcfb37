package dev.mainstay.sql.function.cluster;

import static dev.mainstay.sql.function.StrictArguments.bool;
import static dev.mainstay.sql.function.StrictArguments.int8;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.function.Fn;
import dev.mainstay.sql.service.ReplicationSlots;
import dev.mainstay.sql.service.ReplicationSlots.Definition;
import dev.mainstay.sql.type.Bytes;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.Types;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// PostgreSQL's functions of replication slots.
public final class SlotFunctions {

    /// The index of `datoid` in the result of [#fields].
    public static final int DATABASE_FIELD = 3;

    private static final int MEGABYTE_BITS = 20;

    private SlotFunctions() {}

    public static void register(Builtins builtins) {
        builtins.many("pg_create_physical_replication_slot", SlotFunctions::create)
                .many("pg_copy_physical_replication_slot_a", SlotFunctions::copy)
                .many("pg_copy_physical_replication_slot_b", SlotFunctions::copy)
                .many("pg_create_logical_replication_slot", SlotFunctions::createLogical)
                .many("pg_copy_logical_replication_slot_a", SlotFunctions::copyLogical)
                .many("pg_copy_logical_replication_slot_b", SlotFunctions::copyLogical)
                .many("pg_copy_logical_replication_slot_c", SlotFunctions::copyLogical)
                .rows("pg_logical_slot_get_changes", changes(false, false))
                .rows("pg_logical_slot_peek_changes", changes(false, true))
                .rows("pg_logical_slot_get_binary_changes", changes(true, false))
                .rows("pg_logical_slot_peek_binary_changes", changes(true, true))
                .many("pg_logical_emit_message_text", SlotFunctions::emit)
                .many("pg_logical_emit_message_bytea", SlotFunctions::emit)
                .two("pg_replication_slot_advance", SlotFunctions::advance)
                .one("pg_drop_replication_slot", SlotFunctions::drop)
                .rows("pg_get_replication_slots", (call, _) -> list(call));
    }

    /// Returns the replication slots, after checking that the current role is a superuser or has
    /// REPLICATION.
    private static ReplicationSlots slots(CallSite call) {
        var identity = call.env().session().identity();
        var role = call.env().catalog().role(identity.currentRole());
        if (!identity.isSuperuser() && (role == null || !role.replicates())) {
            throw SqlErrors.denied(
                    "must be superuser or replication role to use replication slots");
        }
        return call.env().session().slots();
    }

    private static long number(Env env, String setting) {
        return Long.parseLong(Objects.requireNonNull(env.session().backend().rawSetting(setting)));
    }

    private static Object create(CallSite call, @Nullable Object[] arguments) {
        var slot = new Definition(String.valueOf(arguments[0]), null, 0, bool(arguments[2]), false);
        long lsn = slots(call).create(slot, bool(arguments[1]));
        return answer(slot.name(), bool(arguments[1]) ? (Long) lsn : null);
    }

    private static Object createLogical(CallSite call, @Nullable Object[] arguments) {
        var slot =
                new Definition(
                        String.valueOf(arguments[0]),
                        String.valueOf(arguments[1]),
                        call.env().catalog().databaseOid(),
                        bool(arguments[2]),
                        bool(arguments[3]),
                        arguments.length > 4 && bool(arguments[4]));
        return answer(slot.name(), slots(call).create(slot, true));
    }

    /// Copies a physical slot. As in PostgreSQL, the result has no LSN.
    private static Object copy(CallSite call, @Nullable Object[] arguments) {
        var original = original(call, arguments[0], false);
        boolean isTemporary = arguments.length > 2 ? bool(arguments[2]) : original.isTemporary();
        slots(call)
                .copy(
                        original.name(),
                        new Definition(String.valueOf(arguments[1]), null, 0, isTemporary, false));
        return answer(arguments[1], null);
    }

    private static Object copyLogical(CallSite call, @Nullable Object[] arguments) {
        var original = original(call, arguments[0], true);
        var copy =
                new Definition(
                        String.valueOf(arguments[1]),
                        arguments.length > 3 ? String.valueOf(arguments[3]) : original.plugin(),
                        call.env().catalog().databaseOid(),
                        arguments.length > 2 ? bool(arguments[2]) : original.isTemporary(),
                        false);
        return answer(copy.name(), slots(call).copy(original.name(), copy));
    }

    private static Definition original(CallSite call, @Nullable Object name, boolean isLogical) {
        var original = slots(call).definition(String.valueOf(name));
        if ((original.plugin() != null) != isLogical) {
            // PostgreSQL 15 names the two kinds in this order.
            throw SqlErrors.notSupported(
                    "cannot copy %s replication slot \"%s\" as a %s replication slot"
                            .formatted(
                                    isLogical ? "logical" : "physical",
                                    name,
                                    isLogical ? "physical" : "logical"));
        }
        return original;
    }

    private static Fn.Rows changes(boolean isBinary, boolean isPeek) {
        return (call, arguments) -> {
            var slots = slots(call);
            if (arguments[0] == null) {
                throw SqlErrors.nullNotAllowed("slot name must not be null");
            }
            long lsn = arguments[1] instanceof Long given && given > 0 ? given : Long.MAX_VALUE;
            long rows =
                    arguments[2] instanceof Integer given && given != 0 ? given : Long.MAX_VALUE;
            return slots.changes(
                    new ReplicationSlots.ChangeRequest(
                            String.valueOf(arguments[0]),
                            lsn,
                            rows,
                            options(arguments[3]),
                            isBinary,
                            isPeek));
        };
    }

    private static List<String> options(@Nullable Object argument) {
        if (!(argument instanceof PgArray array)) {
            throw SqlErrors.nullNotAllowed("options array must not be null");
        }
        if (array.dimensions() > 1) {
            throw SqlErrors.notSupported("array must be one-dimensional");
        }
        var options = new ArrayList<String>();
        for (var element : array.elements()) {
            if (element == null) {
                throw SqlErrors.notSupported("array must not contain nulls");
            }
            options.add(element.toString());
        }
        if (options.size() % 2 != 0) {
            throw SqlErrors.notSupported("array must have even number of elements");
        }
        return options;
    }

    private static Object advance(CallSite call, @Nullable Object name, @Nullable Object lsn) {
        var slots = slots(call);
        if (int8(lsn) == 0) {
            throw SqlErrors.invalidParameter("invalid target WAL LSN");
        }
        return answer(name, slots.advance(String.valueOf(name), int8(lsn)));
    }

    private static Object emit(CallSite call, @Nullable Object[] arguments) {
        var content =
                arguments[2] instanceof Bytes bytes
                        ? bytes.bytes()
                        : String.valueOf(arguments[2]).getBytes(StandardCharsets.UTF_8);
        return call.env()
                .session()
                .slots()
                .emit(bool(arguments[0]), String.valueOf(arguments[1]), content);
    }

    private static Object drop(CallSite call, @Nullable Object name) {
        slots(call).drop(String.valueOf(name), false);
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
        return megabytes < 0 || !slot.isKept()
                ? null
                : (Long)
                        (slot.lsn()
                                + (megabytes << MEGABYTE_BITS)
                                - env.engine().cluster().position().lsn());
    }

    /// Returns the slot's row of `pg_get_replication_slots()`.
    public static @Nullable Object[] fields(Env env, ReplicationSlots.SlotStatus slot) {
        var definition = slot.definition();
        boolean isLogical = definition.plugin() != null;
        return new @Nullable Object[] {
            definition.name(),
            definition.plugin(),
            isLogical ? "logical" : "physical",
            isLogical ? (Long) Integer.toUnsignedLong(definition.database()) : null,
            definition.isTemporary(),
            slot.activeProcess() != null,
            slot.activeProcess(),
            null,
            null,
            slot.isKept() ? (Long) slot.lsn() : null,
            isLogical ? (Long) slot.lsn() : null,
            slot.status(),
            safeBytes(env, slot),
            definition.isTwoPhase()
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
        for (var slot : call.env().session().slots().all()) {
            rows.add(new PgRecord(Oids.RECORD, types, fields(call.env(), slot)));
        }
        return rows.iterator();
    }
}
