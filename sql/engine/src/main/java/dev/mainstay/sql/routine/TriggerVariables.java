package dev.mainstay.sql.routine;

import dev.mainstay.sql.analyze.VariableResolver;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Trigger;
import dev.mainstay.sql.function.TriggerCalls;
import dev.mainstay.sql.kind.TriggerEvent;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.Types;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The special variables of a trigger function: NEW, OLD, `TG_…` and the transition tables.
final class TriggerVariables {

    private static final Map<String, Integer> TYPES = types();

    private TriggerVariables() {}

    private static Map<String, Integer> types() {
        var types = new LinkedHashMap<String, Integer>();
        types.put("new", Oids.RECORD);
        types.put("old", Oids.RECORD);
        types.put("tg_name", Oids.NAME);
        types.put("tg_when", Oids.TEXT);
        types.put("tg_level", Oids.TEXT);
        types.put("tg_op", Oids.TEXT);
        types.put("tg_relid", Oids.OID);
        types.put("tg_relname", Oids.NAME);
        types.put("tg_table_name", Oids.NAME);
        types.put("tg_table_schema", Oids.NAME);
        types.put("tg_nargs", Oids.INT4);
        types.put("tg_argv", Oids.TEXT_ARRAY);
        return types;
    }

    /// Declares the variables. NEW and OLD have the type `record` while the table is unknown.
    static List<VariableSlot> add(
            VariableAllocator allocator, VariableScope names, Signature signature) {
        int row = signature.types().isEmpty() ? Oids.RECORD : signature.types().getFirst();
        var slots = new ArrayList<VariableSlot>();
        TYPES.forEach((name, type) ->
                slots.add(allocator.slot(names, name, type == Oids.RECORD ? row : type)));
        for (var table : signature.tables()) {
            slots.add(
                    allocator.slot(
                            names, VariableResolver.TABLE + table, signature.types().getLast()));
        }
        return slots;
    }

    /// Returns the values of the variables, in the order of [#add].
    static @Nullable Object[] values(
            CatalogView catalog,
            Relation table,
            Trigger trigger,
            TriggerEvent event,
            @Nullable PgRecord before,
            @Nullable PgRecord now,
            TriggerCalls.@Nullable TransitionTables changes) {
        var schema = catalog.namespace(table.namespace());
        var arguments = trigger.arguments();
        var list =
                new PgArray(
                        Types.get(Oids.TEXT),
                        arguments.isEmpty() ? new int[0] : new int[] {arguments.size()},
                        arguments.isEmpty() ? new int[0] : new int[1],
                        arguments.toArray());
        @Nullable Object[] tables = tables(trigger, changes);
        @Nullable Object[] values = {
            now,
            before,
            trigger.name(),
            trigger.isInstead() ? "INSTEAD OF" : trigger.isBefore() ? "BEFORE" : "AFTER",
            trigger.isForEachRow() ? "ROW" : "STATEMENT",
            operation(event),
            Integer.toUnsignedLong(table.oid()),
            table.name(),
            table.name(),
            schema == null ? null : schema.name(),
            arguments.size(),
            list
        };
        if (tables.length == 0) {
            return values;
        }
        @Nullable Object[] all = Arrays.copyOf(values, values.length + tables.length);
        System.arraycopy(tables, 0, all, values.length, tables.length);
        return all;
    }

    private static @Nullable Object[] tables(
            Trigger trigger, TriggerCalls.@Nullable TransitionTables changes) {
        if (changes == null || !trigger.hasTransitionTables()) {
            return new Object[0];
        }
        if (trigger.oldTable() == null) {
            return new Object[] {changes.now()};
        }
        return trigger.newTable() == null
                ? new Object[] {changes.before()}
                : new Object[] {changes.before(), changes.now()};
    }

    private static String operation(TriggerEvent event) {
        return switch (event) {
            case INSERT -> "INSERT";
            case UPDATE -> "UPDATE";
            case DELETE -> "DELETE";
            case TRUNCATE -> "TRUNCATE";
        };
    }
}
