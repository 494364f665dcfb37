package dev.mainstay.sql.undo;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.ExtensionMembership;
import dev.mainstay.sql.catalog.ObjectAddress;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.ddl.dependency.DropPlan;
import dev.mainstay.sql.deparse.ObjectDescriptions;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.system.ObjectDependencies;
import dev.mainstay.sql.system.function.ObjectDefinitions;
import dev.mainstay.sql.undo.TableParts.Part;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The last step of every undo: compares today's catalog with a past one, and warns of each
/// difference in the restored tables and in the objects that depended on them.
///
/// The dependents come from [DropPlan], so a new kind of object is reported without a line here.
final class CatalogComparison {

    private final UndoContext context;
    private final CatalogView past;
    private final CatalogView today;
    private final ObjectDetails pastDetails;

    /// See [UndoContext#namesFor]. Null until it is needed, because it copies the catalog.
    private @Nullable CatalogView names;

    CatalogComparison(UndoContext context, CatalogView past) {
        this.context = context;
        this.past = past;
        today = context.today();
        pastDetails = new ObjectDetails(context.withOwnPrivileges(past), today);
    }

    /// @param tables the past descriptors of the restored tables
    void report(List<Relation> tables) {
        var before = withDependents(past, tables);
        var restored =
                tables.stream()
                        .flatMap(table ->
                                Stream.concat(
                                        Stream.of(table),
                                        PastSequences.owned(past, table).stream()))
                        .map(Relation::oid)
                        .collect(Collectors.toSet());
        var relations = new TreeMap<Integer, Relation>();
        before.forEach(object ->
                past.relationsMentioning(object.object())
                        .forEach(one -> relations.put(one.oid(), one)));
        relations.values().forEach(old -> compare(old, restored.contains(old.oid()), before));
        reportOtherObjects(tables, before);
    }

    private static Set<ObjectAddress> withDependents(CatalogView catalog, List<Relation> tables) {
        var found = new LinkedHashSet<ObjectAddress>();
        for (var table : tables) {
            var address = ObjectDependencies.relation(table.oid(), 0);
            if (!found.contains(address)) {
                found.addAll(
                        new DropPlan(catalog, extensionOf(catalog, table))
                                .collect(List.of(address)));
            }
        }
        return found;
    }

    /// Returns the oid of the extension that a table belongs to, or 0.
    static int extensionOf(CatalogView catalog, Relation table) {
        for (var object : catalog.mentioning(table.oid())) {
            if (object instanceof ExtensionMembership membership) {
                return membership.extension();
            }
        }
        return 0;
    }

    /// Compares all parts of a restored table, and the dependent parts of any other relation.
    private void compare(Relation old, boolean isRestored, Set<ObjectAddress> dependents) {
        Interrupts.check();
        var now = UndoContext.counterpart(old, past, today);
        if (now == null) {
            warnOfLoss(new ObjectDescriptions(past).of(ObjectDependencies.relation(old.oid(), 0)));
            return;
        }
        var place =
                " of %s %s".formatted(ObjectDescriptions.kind(now), UndoContext.name(today, now));
        var unmatched = TableParts.of(context, today, now, new ObjectDetails(today, today));
        for (var part : TableParts.of(context, past, old, pastDetails)) {
            var successor = successor(part, unmatched);
            unmatched.remove(successor);
            if (isRestored || dependents.contains(part.address())) {
                compare(part, successor, place);
            }
        }
        if (isRestored) {
            unmatched.forEach(part ->
                    context.env()
                            .sendNotice(
                                    Notice.notice(
                                            part.label() + place + " did not exist at that time")));
        }
    }

    private void compare(Part old, @Nullable Part now, String place) {
        if (now == null) {
            context.warn(
                    new SqlException(SqlState.WARNING, old.label() + place + " does not come back")
                            .withDetail("It was: " + definition(old, past, past)));
            return;
        }
        if (!old.stored().equals(now.stored())) {
            var was = definition(old, past, past);
            var is = definition(now, today, today);
            if (!was.equals(is) && !definition(old, past, names()).equals(is)) {
                warnOfChange(now.label() + place, was, is);
            }
        }
        var labels = new TreeSet<>(old.details().keySet());
        labels.addAll(now.details().keySet());
        for (var label : labels) {
            var was = old.details().getOrDefault(label, "(none)");
            var is = now.details().getOrDefault(label, "(none)");
            if (!was.equals(is)) {
                warnOfChange(label + " of " + now.label() + place, was, is);
            }
        }
    }

    private void warnOfChange(String object, String was, String is) {
        context.warn(
                new SqlException(SqlState.WARNING, object + " is not as it was")
                        .withDetail("It was: " + was + "\nIt is: " + is));
    }

    private static @Nullable Part successor(Part old, List<Part> parts) {
        return Stream.concat(
                        parts.stream()
                                .filter(one ->
                                        old.address() != null
                                                && old.address().equals(one.address())),
                        parts.stream().filter(one -> old.label().equals(one.label())))
                .findFirst()
                .orElse(null);
    }

    private String definition(Part part, CatalogView own, CatalogView ofNames) {
        var texts = context.env().engine().storedSql().withNamesOf(ofNames);
        try {
            return context.under(
                    own, () -> part.definition().apply(new ObjectDefinitions(ofNames, texts)));
        } catch (SqlException e) {
            if (e.isOfSessionOrNode()) {
                throw e;
            }
            // A definition that cannot be shown must not keep the rows from coming back.
            return "unknown (" + e.getMessage() + ")";
        }
    }

    private CatalogView names() {
        if (names == null) {
            names = context.namesFor(past);
        }
        return names;
    }

    /// Reports the dropped dependents that are no part of a relation, and have no namesake today.
    private void reportOtherObjects(List<Relation> tables, Set<ObjectAddress> before) {
        var dropped =
                before.stream().filter(one -> isIndependent(one, past) && !exists(one)).toList();
        if (dropped.isEmpty()) {
            return;
        }
        var successors =
                tables.stream()
                        .flatMap(
                                old -> Stream.ofNullable(UndoContext.counterpart(old, past, today)))
                        .toList();
        var present =
                withDependents(today, successors).stream()
                        .filter(one -> isIndependent(one, today))
                        .map(new ObjectDescriptions(today)::of)
                        .collect(Collectors.toSet());
        for (var object : dropped) {
            var description = new ObjectDescriptions(past).of(object);
            if (!present.contains(description)
                    && !present.contains(new ObjectDescriptions(names()).of(object))) {
                warnOfLoss(description);
            }
        }
    }

    /// Returns whether an object is neither a relation nor a part of a relation.
    private static boolean isIndependent(ObjectAddress object, CatalogView catalog) {
        return switch (object.catalog()) {
            case BuiltInObjects.CLASS_RELATION,
                    BuiltInObjects.CLASS_TRIGGER,
                    BuiltInObjects.CLASS_POLICY,
                    ObjectDependencies.CLASS_DEFAULT,
                    ObjectDependencies.CLASS_RULE ->
                    false;
            case BuiltInObjects.CLASS_CONSTRAINT ->
                    catalog.relationsMentioning(object.object()).isEmpty();
            case BuiltInObjects.CLASS_TYPE -> catalog.userType(object.object()) != null;
            default -> true;
        };
    }

    private boolean exists(ObjectAddress object) {
        return ObjectDependencies.around(object.object(), today).stream()
                .anyMatch(edge -> edge.dependent().equals(object));
    }

    private void warnOfLoss(String object) {
        context.warn(
                new SqlException(SqlState.WARNING, object + " does not come back")
                        .withHint("pg_dump prints its definition under ha.as_of."));
    }
}
