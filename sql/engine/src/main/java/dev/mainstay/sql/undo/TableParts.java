package dev.mainstay.sql.undo;

import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Constraint;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.ObjectAddress;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.RowSecurity;
import dev.mainstay.sql.catalog.Trigger;
import dev.mainstay.sql.kind.IdentityKind;
import dev.mainstay.sql.kind.TriggerFiring;
import dev.mainstay.sql.system.ObjectDependencies;
import dev.mainstay.sql.system.function.ObjectDefinitions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Lists the parts and properties of a relation in one catalog, for [CatalogComparison].
final class TableParts {

    /// @param address null for a property, which only its label identifies
    /// @param label such as `policy "mine"`
    /// @param stored equal for two versions of a part only if the part has not changed
    /// @param definition a text without oids. It must be computed under the relation's catalog
    /// @param details see [ObjectDetails]
    record Part(
            @Nullable ObjectAddress address,
            String label,
            Object stored,
            Function<ObjectDefinitions, String> definition,
            Map<String, String> details) {}

    private final UndoContext context;
    private final CatalogView catalog;
    private final Relation table;
    private final ObjectDetails details;
    private final List<Part> parts = new ArrayList<>();

    private TableParts(
            UndoContext context, CatalogView catalog, Relation table, ObjectDetails details) {
        this.context = context;
        this.catalog = catalog;
        this.table = table;
        this.details = details;
    }

    static List<Part> of(
            UndoContext context, CatalogView catalog, Relation table, ObjectDetails details) {
        var found = new TableParts(context, catalog, table, details);
        UndoContext.columns(table).forEach(found::addColumn);
        table.constraints().forEach(found::addConstraint);
        table.indexes().forEach(found::addIndex);
        table.triggers().forEach(found::addTrigger);
        table.rowSecurity().policies().forEach(found::addPolicy);
        found.addProperties();
        return found.parts;
    }

    private void add(
            ObjectAddress address,
            String kind,
            String name,
            Object stored,
            Function<ObjectDefinitions, String> definition) {
        parts.add(
                new Part(
                        address,
                        kind + " \"" + name + "\"",
                        stored,
                        definition,
                        details.of(address)));
    }

    private void addColumn(Column column) {
        add(
                ObjectDependencies.relation(table.oid(), column.number()),
                "column",
                column.name(),
                column,
                sql ->
                        context.typeName(sql.catalog(), column.type(), column.typmod())
                                + (column.rejectsNull() ? " NOT NULL" : "")
                                + (column.identity() == IdentityKind.NONE ? "" : " IDENTITY"));
        var text = column.defaultText();
        if (text != null) {
            add(
                    ObjectDependencies.columnDefault(table, column.number()),
                    column.isGenerated() ? "expression of column" : "default of column",
                    column.name(),
                    text,
                    sql -> sql.texts().nodeTree(text, table, false));
        }
    }

    /// Leaves out the foreign keys that the engine derives and names for partitions.
    private void addConstraint(Constraint constraint) {
        if (constraint.foreign() == null || table.inheritance().parentPart(constraint.oid()) == 0) {
            add(
                    new ObjectAddress(BuiltInObjects.CLASS_CONSTRAINT, constraint.oid(), 0),
                    "constraint",
                    constraint.name(),
                    constraint.withExpression(null),
                    sql -> sql.constraint(table, constraint));
        }
    }

    private void addIndex(Index index) {
        if (table.constraintOf(index) == null) {
            add(
                    ObjectDependencies.relation(index.oid(), 0),
                    index.isValid() ? "index" : "invalid index",
                    index.name(),
                    index.oid(),
                    sql -> sql.index(named(sql), index));
        }
    }

    private void addTrigger(Trigger trigger) {
        add(
                new ObjectAddress(BuiltInObjects.CLASS_TRIGGER, trigger.oid(), 0),
                "trigger",
                trigger.name(),
                trigger,
                sql ->
                        sql.trigger(named(sql), trigger)
                                + (trigger.enabled() == TriggerFiring.ORIGIN
                                        ? ""
                                        : " (" + trigger.enabled() + ")"));
    }

    private Relation named(ObjectDefinitions sql) {
        var current = requireNonNull(sql.catalog().relation(table.oid()));
        return table.withName(current.name()).withNamespace(current.namespace());
    }

    private void addPolicy(RowSecurity.Policy policy) {
        add(
                policy.address(),
                "policy",
                policy.name(),
                policy,
                sql -> PolicyText.clauses(policy, table, catalog, sql.texts()));
    }

    private void addProperties() {
        var security = table.rowSecurity();
        addProperty(
                "row level security",
                (security.isEnabled() ? "enabled" : "disabled")
                        + (security.isForced() ? " and forced" : ""));
        addProperty("replica identity", table.replicaIdentity().kind().name());
        addProperty("persistence", table.isUnlogged() ? "UNLOGGED" : "LOGGED");
        details.of(ObjectDependencies.relation(table.oid(), 0)).forEach(this::addProperty);
        table.options().forEach((name, value) -> addProperty("parameter " + name, value));
        var extension = catalog.extension(CatalogComparison.extensionOf(catalog, table));
        addProperty("extension membership", extension == null ? null : extension.name());
        var parents = table.inheritance().parents();
        if (!parents.isEmpty()) {
            parts.add(
                    new Part(
                            null,
                            "parent",
                            parents,
                            sql ->
                                    parents.stream()
                                            .map(oid ->
                                                    UndoContext.name(
                                                            sql.catalog(),
                                                            requireNonNull(
                                                                    sql.catalog().relation(oid))))
                                            .collect(Collectors.joining(", ")),
                            Map.of()));
        }
    }

    private void addProperty(String label, @Nullable String value) {
        if (value != null) {
            parts.add(new Part(null, label, value, _ -> value, Map.of()));
        }
    }
}
