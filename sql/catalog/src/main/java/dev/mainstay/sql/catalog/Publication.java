package dev.mainstay.sql.catalog;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A row of `pg_publication`. Its tables and schemas are [PublicationMember]s.
///
/// @param isViaRoot `publish_via_partition_root`: whether the changes of partitions are published
///   as those of the highest table that the publication covers
/// @param hasGenerated whether tables without a column list send their stored generated columns
public record Publication(
        int oid,
        String name,
        int owner,
        boolean isForAllTables,
        Set<Action> actions,
        boolean isViaRoot,
        boolean hasGenerated)
        implements CatalogObject {
    /// A kind of change that the option `publish` can name.
    public enum Action {
        INSERT,
        UPDATE,
        DELETE,
        TRUNCATE
    }

    public Publication {
        actions = Set.copyOf(actions);
    }

    @Override
    public Key key() {
        return CatalogKeys.object(CatalogPrefix.PUBLICATION, oid);
    }

    /// Returns the database's publications, oldest first.
    public static List<Publication> all(CatalogView catalog) {
        return catalog.objects(CatalogPrefix.PUBLICATION).stream()
                .map(Publication.class::cast)
                .toList();
    }

    public static @Nullable Publication find(CatalogView catalog, int oid) {
        return (Publication) catalog.object(CatalogKeys.object(CatalogPrefix.PUBLICATION, oid));
    }

    public static @Nullable Publication find(CatalogView catalog, String name) {
        return all(catalog).stream().filter(one -> one.name.equals(name)).findAny().orElse(null);
    }

    /// Returns a publication, or throws 42704.
    public static Publication require(CatalogView catalog, String name) {
        var publication = find(catalog, name);
        if (publication == null) {
            throw SqlErrors.undefinedObject("publication \"" + name + "\" does not exist");
        }
        return publication;
    }

    /// Returns whether a relation is a user's permanent table. No other can be published.
    public static boolean isPublishable(Relation relation) {
        return relation.kind().isTable()
                && relation.session() == 0
                && !relation.isUnlogged()
                && CatalogKeys.isUserDefined(relation.oid());
    }

    public Publication with(String newName, int newOwner) {
        return new Publication(
                oid, newName, newOwner, isForAllTables, actions, isViaRoot, hasGenerated);
    }

    /// Returns the tables and schemas that the publication lists, oldest first.
    public List<PublicationMember> members(CatalogView catalog) {
        return catalog.mentioning(oid).stream()
                .filter(PublicationMember.class::isInstance)
                .map(PublicationMember.class::cast)
                .sorted(Comparator.comparingInt(PublicationMember::oid))
                .toList();
    }

    /// Returns the member for the table or schema with this oid, or null.
    public @Nullable PublicationMember member(CatalogView catalog, int object) {
        return (PublicationMember) catalog.object(PublicationMember.key(oid, object));
    }

    /// Returns whether the publication covers a table: by its name, by its schema, as one of all
    /// tables, or as a partition of a table that it covers.
    public boolean covers(CatalogView catalog, Relation table) {
        return isPublishable(table)
                && InheritanceTree.withAncestors(catalog, table).stream()
                        .anyMatch(one -> lists(catalog, one));
    }

    private boolean lists(CatalogView catalog, Relation table) {
        return isForAllTables
                || member(catalog, table.oid()) != null
                || member(catalog, table.namespace()) != null;
    }

    /// Returns the table as whose changes those of a covered table are published.
    public Relation publishedAs(CatalogView catalog, Relation table) {
        return isViaRoot
                ? InheritanceTree.withAncestors(catalog, table).reversed().stream()
                        .filter(one -> lists(catalog, one))
                        .findFirst()
                        .orElse(table)
                : table;
    }

    /// Returns the member whose column list and row filter apply to a table. Returns null if the
    /// table is not listed, or is published whole with its schema.
    public @Nullable PublicationMember restriction(CatalogView catalog, Relation table) {
        return member(catalog, table.namespace()) == null ? member(catalog, table.oid()) : null;
    }
}
