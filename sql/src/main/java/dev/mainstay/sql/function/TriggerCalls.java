package dev.mainstay.sql.function;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Relation.Trigger;
import dev.mainstay.sql.kind.TriggerEvent;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.PgRecord;
import org.jspecify.annotations.Nullable;

/// Runs the functions of triggers.
public interface TriggerCalls {

    /// Answers what the function returns: for a trigger BEFORE a row the row to write, or null if
    /// it shall be left alone.
    ///
    /// @param event i INSERT, u UPDATE, d DELETE, t TRUNCATE
    /// @param before null where there is none, as for a new row or a whole statement; `now`
    ///   likewise
    /// @param changes for a trigger that names them as tables, else null
    @Nullable PgRecord call(
            Relation table,
            Trigger trigger,
            TriggerEvent event,
            @Nullable PgRecord before,
            @Nullable PgRecord now,
            @Nullable Changes changes);

    /// All rows that a statement changed, as arrays.
    interface Changes {

        PgArray before();

        PgArray now();
    }

    /// How many triggers' functions run, each because of a change that the one before made.
    int depth();
}
