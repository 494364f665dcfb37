package dev.mainstay.sql.system.function;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Trigger;
import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.kind.TriggerEvent;
import dev.mainstay.sql.service.StoredSqlDisplay;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// `pg_get_triggerdef`: a trigger as its CREATE statement.
final class TriggerDefinition {

    private final CatalogView catalog;
    private final StoredSqlDisplay texts;

    /// Whether names on the search path are written without their schema.
    private final boolean isPretty;

    TriggerDefinition(CatalogView catalog, StoredSqlDisplay texts, boolean isPretty) {
        this.catalog = catalog;
        this.texts = texts;
        this.isPretty = isPretty;
    }

    String of(Relation table, Trigger trigger) {
        var text = new StringBuilder("CREATE ");
        text.append(trigger.isConstraint() ? "CONSTRAINT TRIGGER " : "TRIGGER ")
                .append(catalog.quote(trigger.name()))
                .append(
                        trigger.isInstead()
                                ? " INSTEAD OF "
                                : trigger.isBefore() ? " BEFORE " : " AFTER ")
                .append(events(table, trigger))
                .append(" ON ")
                .append(name(table));
        if (trigger.isConstraint()) {
            text.append(trigger.isDeferrable() ? "" : " NOT")
                    .append(" DEFERRABLE INITIALLY ")
                    .append(trigger.isDeferred() ? "DEFERRED" : "IMMEDIATE");
        }
        if (trigger.hasTransitionTables()) {
            text.append(" REFERENCING")
                    .append(transition(" OLD", trigger.oldTable()))
                    .append(transition(" NEW", trigger.newTable()));
        }
        text.append(trigger.isForEachRow() ? " FOR EACH ROW" : " FOR EACH STATEMENT");
        var condition = trigger.condition();
        if (condition != null) {
            text.append(" WHEN (")
                    .append(texts.triggerCondition(condition, table, isPretty))
                    .append(')');
        }
        return text.append(" EXECUTE FUNCTION ").append(call(trigger)).toString();
    }

    private String transition(String which, @Nullable String name) {
        return name == null ? "" : which + " TABLE AS " + catalog.quote(name);
    }

    private String events(Relation table, Trigger trigger) {
        var events = new StringJoiner(" OR ");
        for (var event : TriggerEvent.values()) {
            if (trigger.events().contains(event)) {
                events.add(
                        event.name()
                                + (event == TriggerEvent.UPDATE ? columns(table, trigger) : ""));
            }
        }
        return events.toString();
    }

    private String columns(Relation table, Trigger trigger) {
        if (trigger.columns().isEmpty()) {
            return "";
        }
        var names = new StringJoiner(", ", " OF ", "");
        trigger.columns().forEach(c -> names.add(catalog.quote(table.column(c).name())));
        return names.toString();
    }

    private String name(Relation table) {
        var schema = catalog.namespace(table.namespace());
        var name = catalog.quote(table.name());
        boolean isPlain = isPretty && catalog.isVisible(table.namespace(), table.name());
        return isPlain || schema == null ? name : catalog.quote(schema.name()) + "." + name;
    }

    private String call(Trigger trigger) {
        var arguments = new StringJoiner(", ", "(", ")");
        trigger.arguments().forEach(text -> arguments.add("'" + text.replace("'", "''") + "'"));
        if (trigger.isBuiltIn()) {
            return BuiltInProcedures.get(trigger.function()).name() + arguments;
        }
        var function = catalog.routine(trigger.function());
        if (function == null) {
            return "???()";
        }
        var schema = catalog.namespace(function.namespace());

        boolean isVisible = catalog.searchPath().contains(function.namespace());
        return (isVisible || schema == null ? "" : catalog.quote(schema.name()) + ".")
                + catalog.quote(function.name())
                + arguments;
    }
}
