package dev.mainstay.sql.ddl.table;

import dev.mainstay.sql.ast.ObjectStmt.CreateTrigStmt;
import dev.mainstay.sql.ast.ObjectStmt.Transition;
import dev.mainstay.sql.ast.TriggerTiming;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.kind.TriggerEvent;
import org.jspecify.annotations.Nullable;

/// The REFERENCING clause of CREATE TRIGGER.
final class TransitionTables {

    private TransitionTables() {}

    /// Checks that the trigger can have these transition tables.
    static void check(CreateTrigStmt statement) {
        for (var transition : statement.transitions()) {
            check(statement, transition);
        }
        var old = name(statement, false);
        if (old != null && old.equals(name(statement, true))) {
            throw SqlErrors.invalidObject("OLD TABLE name and NEW TABLE name cannot be the same");
        }
    }

    private static void check(CreateTrigStmt statement, Transition transition) {
        if (!transition.isTable()) {
            throw SqlErrors.notSupported(
                            "ROW variable naming in the REFERENCING clause is not supported")
                    .withHint("Use OLD TABLE or NEW TABLE for naming transition tables.");
        }
        if (statement.timing() != TriggerTiming.AFTER) {
            throw SqlErrors.invalidObject(
                    "transition table name can only be specified for an AFTER trigger");
        }
        var events = statement.events();
        if (events.contains(TriggerEvent.TRUNCATE)) {
            throw SqlErrors.notSupported(
                    "TRUNCATE triggers with transition tables are not supported");
        }
        if (events.size() > 1) {
            throw SqlErrors.notSupported(
                    "transition tables cannot be specified for triggers with more than one event");
        }
        if (!statement.columns().isEmpty()) {
            throw SqlErrors.notSupported(
                    "transition tables cannot be specified for triggers with column lists");
        }
        var which = transition.isNew() ? "NEW" : "OLD";
        var other = transition.isNew() ? "INSERT" : "DELETE";
        if (events.contains(transition.isNew() ? TriggerEvent.DELETE : TriggerEvent.INSERT)) {
            throw SqlErrors.invalidObject(
                    "%s TABLE can only be specified for %s %s or UPDATE trigger"
                            .formatted(which, transition.isNew() ? "an" : "a", other));
        }
        long count =
                statement.transitions().stream()
                        .filter(one -> one.isNew() == transition.isNew())
                        .count();
        if (count > 1) {
            throw SqlErrors.invalidObject(which + " TABLE cannot be specified multiple times");
        }
    }

    static @Nullable String name(CreateTrigStmt statement, boolean isNew) {
        for (var transition : statement.transitions()) {
            if (transition.isNew() == isNew) {
                return transition.name();
            }
        }
        return null;
    }
}
