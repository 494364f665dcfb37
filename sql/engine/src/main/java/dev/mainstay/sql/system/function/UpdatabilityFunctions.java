package dev.mainstay.sql.system.function;

import static dev.mainstay.sql.function.StrictArguments.bool;
import static dev.mainstay.sql.system.function.ResultValues.oid;

import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.kind.TriggerEvent;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// `pg_relation_is_updatable` and `pg_column_is_updatable`.
final class UpdatabilityFunctions {

    private static final int UPDATE = 1 << 2;
    private static final int INSERT = 1 << 3;
    private static final int DELETE = 1 << 4;

    private UpdatabilityFunctions() {}

    static void register(Builtins builtins) {
        builtins.two(
                        "pg_relation_is_updatable",
                        (call, id, withTriggers) ->
                                commands(call, oid(id))
                                        | (bool(withTriggers) ? ofTriggers(call, oid(id)) : 0))
                .many(
                        "pg_column_is_updatable",
                        (call, a) -> isWritable(call, oid(a[0]), (Short) a[1]));
    }

    /// Returns a bit for each command that the relation supports without triggers.
    private static int commands(CallSite call, int id) {
        var relation = call.env().catalog().relation(id);
        if (relation == null) {
            return 0;
        }
        if (relation.kind().isTable()) {
            return UPDATE | INSERT | DELETE;
        }
        var columns = writable(call, relation);
        return columns == null ? 0 : columns.isEmpty() ? DELETE : UPDATE | INSERT | DELETE;
    }

    private static int ofTriggers(CallSite call, int id) {
        var relation = call.env().catalog().relation(id);
        int commands = 0;
        if (relation != null) {
            for (var trigger : relation.triggers()) {
                if (trigger.isInstead()) {
                    var events = trigger.events();
                    commands |= events.contains(TriggerEvent.INSERT) ? INSERT : 0;
                    commands |= events.contains(TriggerEvent.UPDATE) ? UPDATE : 0;
                    commands |= events.contains(TriggerEvent.DELETE) ? DELETE : 0;
                }
            }
        }
        return commands;
    }

    private static Object isWritable(CallSite call, int id, short column) {
        var relation = call.env().catalog().relation(id);
        if (relation == null || column <= 0) {
            return false;
        }
        if (relation.kind().isTable()) {
            return true;
        }
        var columns = writable(call, relation);
        return columns != null && columns.contains((int) column);
    }

    private static @Nullable Set<Integer> writable(CallSite call, Relation relation) {
        // System views are read-only, and too many to analyze.
        boolean isUsers = CatalogKeys.isUserDefined(relation.oid());
        return relation.kind() == RelationKind.VIEW && isUsers
                ? call.env().engine().storedSql().writableColumns(relation)
                : null;
    }
}
