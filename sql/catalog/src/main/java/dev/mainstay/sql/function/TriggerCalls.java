package dev.mainstay.sql.function;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Trigger;
import dev.mainstay.sql.kind.TriggerEvent;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.PgRecord;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Runs trigger functions.
public interface TriggerCalls {

    /// Calls a trigger's function and returns its result. For a BEFORE ROW trigger that is the row
    /// to write, or null to skip the row.
    ///
    /// @param before OLD; null for an insert and for a statement trigger
    /// @param now NEW; null for a delete and for a statement trigger
    /// @param changes the transition tables, or null if the trigger declares none
    /// @param assigned the columns that an UPDATE sets, for a BEFORE ROW trigger; null for all
    @Nullable PgRecord call(
            Relation table,
            Trigger trigger,
            TriggerEvent event,
            @Nullable PgRecord before,
            @Nullable PgRecord now,
            @Nullable TransitionTables changes,
            @Nullable List<Integer> assigned);

    /// Returns the names of the fields of NEW and OLD that a trigger's function may read, or null
    /// for all. The function passes the other fields on without looking at them.
    @Nullable Set<String> fieldsRead(Trigger trigger);

    /// The transition tables: all rows that a statement changed, as arrays.
    interface TransitionTables {

        PgArray before();

        PgArray now();
    }

    /// Returns how deeply trigger calls are nested, as `pg_trigger_depth()` does.
    int depth();
}
