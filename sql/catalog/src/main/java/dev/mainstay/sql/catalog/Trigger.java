package dev.mainstay.sql.catalog;

import dev.mainstay.sql.kind.Copyable;
import dev.mainstay.sql.kind.TriggerEvent;
import dev.mainstay.sql.kind.TriggerFiring;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A trigger of a relation.
///
/// @param isBefore false for AFTER triggers, which fire when the statement has written all rows
/// @param isForEachRow false for statement triggers
/// @param columns those of UPDATE OF; empty for all
/// @param condition the WHEN clause as SQL over `old` and `new`, or null
/// @param isConstraint whether it is a constraint trigger, which can be deferred
/// @param oldTable the name of the OLD transition table, or null; likewise `newTable`
/// @param isInstead whether it is a view's INSTEAD OF trigger
/// @param runsAsWriter whether an AFTER trigger runs as the role whose write has queued it, as
///   since PostgreSQL 18, and not as the role that is current when it fires
@Copyable
public record Trigger(
        int oid,
        String name,
        int function,
        boolean isBefore,
        boolean isForEachRow,
        List<TriggerEvent> events,
        List<Integer> columns,
        @Nullable String condition,
        List<String> arguments,
        TriggerFiring enabled,
        boolean isConstraint,
        boolean isDeferrable,
        boolean isDeferred,
        @Nullable String oldTable,
        @Nullable String newTable,
        boolean isInstead,
        boolean runsAsWriter)
        implements TriggerBuilder.With {

    public static final int SUPPRESS_REDUNDANT_UPDATES = 1291;
    public static final int TSVECTOR_UPDATE = 3752;
    public static final int TSVECTOR_UPDATE_COLUMN = 3753;

    /// Returns whether the trigger fires before a row is written, and may change the row.
    public boolean firesBeforeWrite() {
        return isBefore || isInstead;
    }

    /// Returns whether the function is one of the three built-in trigger functions.
    public boolean isBuiltIn() {
        return function == SUPPRESS_REDUNDANT_UPDATES || updatesVector();
    }

    public boolean updatesVector() {
        return function == TSVECTOR_UPDATE || function == TSVECTOR_UPDATE_COLUMN;
    }

    public boolean hasTransitionTables() {
        return oldTable != null || newTable != null;
    }

    public boolean isEnabled(boolean isReplica) {
        return enabled == TriggerFiring.ALWAYS
                || enabled == (isReplica ? TriggerFiring.REPLICA : TriggerFiring.ORIGIN);
    }

    public Trigger with(String name, @Nullable String condition, TriggerFiring enabled) {
        return withName(name).withCondition(condition).withEnabled(enabled);
    }
}
