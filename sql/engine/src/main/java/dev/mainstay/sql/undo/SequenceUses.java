package dev.mainstay.sql.undo;

import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.type.Ascii;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Finds the sequences that fill a table. A row can arrive through any table above or below a
/// partition, so the sequences of those tables count too.
final class SequenceUses {

    /// A call in a function's body or with a text argument, which leaves no dependency.
    private static final Pattern NEXTVAL =
            Pattern.compile("(?i)nextval[\\s(]+'+(?:\"?([^'\".]+)\"?\\.)?\"?([^'\".]+)\"?'");

    private final CatalogView catalog;
    private final Map<String, Set<Relation>> byColumn = new HashMap<>();
    private final Set<Relation> all = new LinkedHashSet<>();

    SequenceUses(CatalogView catalog, Relation table) {
        this.catalog = catalog;
        InheritanceTree.withAncestors(catalog, table).stream().skip(1).forEach(this::add);
        UndoContext.withPartitions(catalog, table).forEach(this::add);
    }

    /// Returns the sequences that a column owns, or that its default or its domain names.
    Set<Relation> ofColumn(String name) {
        return byColumn.computeIfAbsent(name, _ -> new LinkedHashSet<>());
    }

    /// Returns the sequences of all columns, and those that the table's triggers and functions
    /// name.
    Set<Relation> ofTable() {
        return all;
    }

    private void add(Relation table) {
        for (var sequence : PastSequences.owned(catalog, table)) {
            ofColumn(table.column(requireNonNull(sequence.sequence()).ownerColumn()).name())
                    .add(sequence);
        }
        for (var column : UndoContext.columns(table)) {
            var found = ofColumn(column.name());
            table.references().stream()
                    .filter(use -> use.dependent() == column.number())
                    .forEach(use -> addUsed(use.object(), table, found));
            for (var type = catalog.userType(column.type());
                    type != null;
                    type = catalog.userType(type.base())) {
                type.references().forEach(use -> addUsed(use.object(), table, found));
            }
            addNamed(Objects.requireNonNullElse(column.defaultText(), ""), table);
            all.addAll(found);
        }
        table.triggers().forEach(trigger -> addUsed(trigger.function(), table, all));
    }

    private void addUsed(int oid, Relation table, Set<Relation> found) {
        var relation = catalog.relation(oid);
        var routine = catalog.routine(oid);
        if (relation != null && relation.sequence() != null) {
            found.add(relation);
        } else if (routine != null) {
            addNamed(routine.source(), table);
        }
    }

    /// Looks for an unqualified name in the table's schema and in `public`, since the writers'
    /// search path is not known.
    private void addNamed(String sql, Relation table) {
        for (var call = NEXTVAL.matcher(sql); call.find(); ) {
            var schemas =
                    call.group(1) == null
                            ? Stream.of(table.namespace(), BuiltInObjects.PUBLIC)
                            : spellings(call.group(1))
                                    .flatMap(name -> Stream.ofNullable(catalog.namespace(name)))
                                    .map(CatalogView.Namespace::oid);
            var written = call.group(2);
            schemas.flatMap(schema ->
                            spellings(written)
                                    .flatMap(name ->
                                            Stream.ofNullable(catalog.relation(schema, name))))
                    .filter(one -> one.sequence() != null)
                    .findFirst()
                    .ifPresent(all::add);
        }
    }

    private static Stream<String> spellings(String name) {
        return Stream.of(name, Ascii.lower(name));
    }
}
