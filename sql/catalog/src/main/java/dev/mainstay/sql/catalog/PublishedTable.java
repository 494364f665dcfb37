package dev.mainstay.sql.catalog;

import dev.mainstay.sql.catalog.Publication.Action;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.kind.ReplicaIdentityKind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What a subscriber to some publications receives of one table, as pgoutput's `RelationSyncEntry`.
///
/// @param columns the columns to send, in the order that `target` has; never dropped ones
/// @param rowFilters for each action the conditions, as stored SQL, of which a row must meet one.
///   An action without an entry sends all rows
/// @param target the table itself, or the partitioned table under whose name its changes are sent
public record PublishedTable(
        Relation target,
        Set<Action> actions,
        List<Column> columns,
        Map<Action, List<String>> rowFilters,
        ReplicaIdentityKind identity) {
    /// Returns null if none of the publications covers the table. Throws 42704 for an unknown
    /// publication, and 0A000 if the column lists differ. Reads nothing but `catalog`, which may be
    /// a past one.
    public static @Nullable PublishedTable of(
            CatalogView catalog, List<String> publications, Relation table) {
        var covering =
                publications.stream()
                        .map(name -> Publication.require(catalog, name))
                        .filter(publication -> publication.covers(catalog, table))
                        .filter(publication -> publication.isViaRoot() || !table.isPartitioned())
                        .toList();
        if (covering.isEmpty()) {
            return null;
        }
        var actions = EnumSet.noneOf(Action.class);
        covering.forEach(publication -> actions.addAll(publication.actions()));
        var target =
                covering.stream()
                        .map(one -> one.publishedAs(catalog, table))
                        .min(
                                Comparator.comparingInt(
                                        one -> InheritanceTree.withAncestors(catalog, one).size()))
                        .orElseThrow();
        var deciding =
                covering.stream()
                        .filter(one -> one.publishedAs(catalog, table).oid() == target.oid())
                        .toList();
        var numbers = ColumnMap.of(target, table);
        return new PublishedTable(
                target,
                Set.copyOf(actions),
                commonColumns(catalog, deciding, target).stream()
                        .map(column -> table.column(numbers.inChild(column.number())))
                        .toList(),
                rowFilters(catalog, deciding, target),
                table.replicaIdentity().kind());
    }

    /// Returns the conditions of which a row must meet one; empty if all rows are sent.
    public List<String> rowFilters(Action action) {
        return rowFilters.getOrDefault(action, List.of());
    }

    /// Returns the columns that one publication sends of a table that it covers.
    public static List<Column> columns(
            CatalogView catalog, Publication publication, Relation table) {
        var member = publication.restriction(catalog, table);
        return member != null && !member.columns().isEmpty()
                ? member.columns().stream().map(table::column).toList()
                : table.columns().stream()
                        .filter(column -> !column.isDropped())
                        .filter(column ->
                                !column.isGenerated()
                                        || (publication.hasGenerated() && !column.isVirtual()))
                        .toList();
    }

    private static List<Column> commonColumns(
            CatalogView catalog, List<Publication> covering, Relation table) {
        var lists = covering.stream().map(one -> columns(catalog, one, table)).distinct().toList();
        if (lists.size() > 1) {
            var schema = Objects.requireNonNull(catalog.namespace(table.namespace()));
            throw SqlErrors.notSupported(
                    "cannot use different column lists for table \"%s.%s\" in different publications"
                            .formatted(schema.name(), table.name()));
        }
        return lists.getFirst();
    }

    private static Map<Action, List<String>> rowFilters(
            CatalogView catalog, List<Publication> covering, Relation table) {
        var filters = new EnumMap<Action, List<String>>(Action.class);
        var unfiltered = EnumSet.of(Action.TRUNCATE);
        for (var publication : covering) {
            var member = publication.restriction(catalog, table);
            var filter = member == null ? null : member.rowFilter();
            for (var action : publication.actions()) {
                if (filter == null) {
                    unfiltered.add(action);
                } else {
                    filters.computeIfAbsent(action, _ -> new ArrayList<>()).add(filter);
                }
            }
        }
        filters.keySet().removeAll(unfiltered);
        filters.replaceAll((_, conditions) -> List.copyOf(conditions));
        return Map.copyOf(filters);
    }
}
