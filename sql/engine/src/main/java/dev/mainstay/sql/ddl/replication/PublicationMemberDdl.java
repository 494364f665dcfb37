package dev.mainstay.sql.ddl.replication;

import dev.mainstay.sql.ast.DropBehavior;
import dev.mainstay.sql.ast.ObjectStmt.PublicationObjects;
import dev.mainstay.sql.ast.ObjectStmt.PublicationTable;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.CatalogView.Namespace;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.Publication;
import dev.mainstay.sql.catalog.PublicationMember;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.SystemColumnNames;
import dev.mainstay.sql.ddl.dependency.ObjectRemoval;
import dev.mainstay.sql.deparse.ObjectDescriptions;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.txn.lock.TableLockMode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Adds the tables and schemas of one statement to a publication, sets them, or drops them.
final class PublicationMemberDdl {
    private final DdlStatement ddl;
    private final Publication publication;
    private final List<PublicationTable> writtenTables;
    private final Set<Namespace> schemas = new LinkedHashSet<>();

    private record NamedTable(Relation relation, PublicationTable written) {}

    PublicationMemberDdl(DdlStatement ddl, Publication publication, PublicationObjects objects) {
        this.ddl = ddl;
        this.publication = publication;
        writtenTables = objects.tables();
        for (var name : objects.schemas()) {
            int oid = name == null ? ddl.view().creationNamespace() : ddl.namespace(name);
            var schema = ddl.view().namespace(oid);
            if (schema == null) {
                throw new SqlException(
                        SqlState.INVALID_SCHEMA_NAME,
                        "no schema has been selected for CURRENT_SCHEMA");
            }
            schemas.add(schema);
        }
    }

    void add() {
        var known = publication.members(ddl.view());
        boolean hasSchemas = known.stream().anyMatch(PublicationMember::isSchema);
        for (var table : tables().values()) {
            add(table.relation, member(table, hasSchemas));
        }
        if (!schemas.isEmpty() && known.stream().anyMatch(one -> !one.columns().isEmpty())) {
            throw SqlErrors.invalidParameter(
                            "cannot add schema to publication \"" + publication.name() + "\"")
                    .withDetail(
                            "Schemas cannot be added if any tables that specify a column list are"
                                    + " already part of the publication.");
        }
        schemas.forEach(this::add);
    }

    /// Replaces the members. A member that the statement repeats unchanged keeps its oid.
    void set() {
        var tables = tables();
        var wanted = new LinkedHashMap<Integer, PublicationMember>();
        tables.forEach((oid, table) -> wanted.put(oid, member(table, false)));
        var outdated = new ArrayList<PublicationMember>();
        for (var old : publication.members(ddl.view())) {
            boolean isKept =
                    old.isSchema()
                            ? schemas.remove(ddl.view().namespace(old.object()))
                            : isSame(old, wanted.get(old.object()));
            if (isKept) {
                wanted.remove(old.object());
            } else {
                outdated.add(old);
            }
        }
        remove(outdated);
        wanted.forEach(
                (oid, member) -> add(Objects.requireNonNull(tables.get(oid)).relation, member));
        schemas.forEach(this::add);
    }

    private static boolean isSame(PublicationMember old, @Nullable PublicationMember now) {
        return now != null
                && old.columns().equals(now.columns())
                && Objects.equals(old.rowFilter(), now.rowFilter());
    }

    void drop() {
        var members = new ArrayList<PublicationMember>();
        for (var table : tables().values()) {
            if (!table.written.columns().isEmpty()) {
                throw SqlErrors.syntax(
                        "column list must not be specified in ALTER PUBLICATION ... DROP");
            }
            var name = table.relation.name();
            members.add(existing(table.relation.oid(), "relation \"" + name + "\" is"));
            if (table.written.whereClause() != null) {
                throw SqlErrors.syntax(
                        "cannot use a WHERE clause when removing a table from a publication");
            }
        }
        for (var schema : schemas) {
            members.add(existing(schema.oid(), "tables from schema \"" + schema.name() + "\" are"));
        }
        remove(members);
    }

    private PublicationMember existing(int object, String subject) {
        var member = publication.member(ddl.view(), object);
        if (member == null) {
            throw SqlErrors.undefinedObject(subject + " not part of the publication");
        }
        return member;
    }

    private void remove(List<PublicationMember> members) {
        new ObjectRemoval(ddl)
                .drop(
                        members.stream().map(PublicationMember::address).toList(),
                        DropBehavior.CASCADE);
    }

    /// Resolves and locks the statement's tables, and returns them by oid.
    private Map<Integer, NamedTable> tables() {
        var tables = new LinkedHashMap<Integer, NamedTable>();
        var children = new ArrayList<NamedTable>();
        for (var written : writtenTables) {
            Interrupts.check();
            var found = ddl.get(written.relation());
            if (found.kind() == RelationKind.INDEX || found.kind() == RelationKind.COMPOSITE_TYPE) {
                throw SqlErrors.wrongObjectType(
                        "\"%s\" is %s"
                                .formatted(
                                        found.name(),
                                        found.index() == null ? "a composite type" : "an index"));
            }
            var relation = found.relation();
            if (Publication.isPublishable(relation)) {
                ddl.lock(relation, TableLockMode.SHARE_UPDATE_EXCLUSIVE);
            }
            var earlier = tables.putIfAbsent(relation.oid(), new NamedTable(relation, written));
            if (earlier != null) {
                checkRepeatable(relation, earlier.written, written);
            }
            if (written.relation().inh() && !relation.isPartitioned()) {
                InheritanceTree.withDescendants(ddl.view(), relation).stream()
                        .skip(1)
                        .forEach(child -> children.add(new NamedTable(child, written)));
            }
        }
        for (var child : children) {
            ddl.lock(child.relation, TableLockMode.SHARE_UPDATE_EXCLUSIVE);
            var earlier = tables.putIfAbsent(child.relation.oid(), child);
            if (earlier != null && !earlier.equals(child)) {
                checkRepeatable(child.relation, earlier.written, child.written);
            }
        }
        return tables;
    }

    private static void checkRepeatable(Relation table, PublicationTable a, PublicationTable b) {
        boolean hasFilter = a.whereClause() != null || b.whereClause() != null;
        if (hasFilter || !a.columns().isEmpty() || !b.columns().isEmpty()) {
            throw SqlErrors.duplicateObject(
                    "conflicting or redundant %s for table \"%s\""
                            .formatted(hasFilter ? "WHERE clauses" : "column lists", table.name()));
        }
    }

    /// @param hasSchemas whether the publication keeps schemas that the statement does not name
    private PublicationMember member(NamedTable table, boolean hasSchemas) {
        var relation = table.relation;
        var where = table.written.whereClause();
        if (relation.isPartitioned()
                && !publication.isViaRoot()
                && (where != null || !table.written.columns().isEmpty())) {
            throw notViaRoot(relation, where != null);
        }
        var filter = where == null ? null : RowFilterAnalysis.of(ddl, where, relation);
        if (!table.written.columns().isEmpty() && (hasSchemas || !schemas.isEmpty())) {
            var schema = Objects.requireNonNull(ddl.view().namespace(relation.namespace()));
            throw SqlErrors.invalidParameter(
                            "cannot use column list for relation \"%s.%s\" in publication \"%s\""
                                    .formatted(schema.name(), relation.name(), publication.name()))
                    .withDetail(
                            "Column lists cannot be specified in publications containing FOR"
                                    + " TABLES IN SCHEMA elements.");
        }
        return new PublicationMember(
                ddl.newOid(),
                publication.oid(),
                false,
                relation.oid(),
                columns(relation, table.written.columns()),
                filter == null ? null : filter.text(),
                filter == null ? List.of() : filter.references(0, relation.oid()));
    }

    private SqlException notViaRoot(Relation table, boolean isFilter) {
        var schema = Objects.requireNonNull(ddl.view().namespace(table.namespace()));
        var message =
                isFilter
                        ? "cannot use publication WHERE clause for relation \"%s\""
                                .formatted(table.name())
                        : "cannot use column list for relation \"%s.%s\" in publication \"%s\""
                                .formatted(schema.name(), table.name(), publication.name());
        var detail =
                isFilter
                        ? "WHERE clause cannot be used for a partitioned table"
                        : "Column lists cannot be specified for partitioned tables";
        return SqlErrors.invalidParameter(message)
                .withDetail(detail + " when publish_via_partition_root is false.");
    }

    private List<Integer> columns(Relation table, List<String> names) {
        var numbers = new TreeSet<Integer>();
        for (var name : names) {
            var column = table.column(name);
            if (column == null && !SystemColumnNames.isSystem(name)) {
                throw ObjectErrors.noColumn(name, table.name());
            }
            if (column == null) {
                throw SqlErrors.invalidColumnReference(
                        "cannot use system column \"" + name + "\" in publication column list");
            }
            if (column.isVirtual()) {
                throw SqlErrors.invalidColumnReference(
                        "cannot use virtual generated column \"%s\" in publication column list"
                                .formatted(name));
            }
            if (!numbers.add(column.number())) {
                throw SqlErrors.duplicateObject(
                        "duplicate column \"" + name + "\" in publication column list");
            }
        }
        return List.copyOf(numbers);
    }

    private void add(Relation table, PublicationMember member) {
        ddl.permissions().checkOwner(new DdlStatement.Resolved(table, null));
        checkNew(table.oid(), "relation \"" + table.name() + "\"");
        if (!Publication.isPublishable(table)) {
            throw SqlErrors.invalidParameter(
                            "cannot add relation \"" + table.name() + "\" to publication")
                    .withDetail("This operation is not supported for " + kind(table) + "s.");
        }
        ddl.put(member);
    }

    private static String kind(Relation unpublishable) {
        if (!unpublishable.kind().isTable()) {
            return ObjectDescriptions.kind(unpublishable);
        }
        if (CatalogKeys.isBuiltIn(unpublishable.oid())) {
            return "system table";
        }
        return unpublishable.session() != 0 ? "temporary table" : "unlogged table";
    }

    private void add(Namespace schema) {
        checkNew(schema.oid(), "schema \"" + schema.name() + "\"");
        boolean isTemporary = schema.name().startsWith("pg_temp_");
        if (isTemporary || BuiltInObjects.isFixed(schema.oid())) {
            throw SqlErrors.invalidParameter(
                            "cannot add schema \"" + schema.name() + "\" to publication")
                    .withDetail(
                            isTemporary
                                    ? "Temporary schemas cannot be replicated."
                                    : "This operation is not supported for system schemas.");
        }
        ddl.put(
                new PublicationMember(
                        ddl.newOid(),
                        publication.oid(),
                        true,
                        schema.oid(),
                        List.of(),
                        null,
                        List.of()));
    }

    private void checkNew(int object, String description) {
        if (publication.member(ddl.view(), object) != null) {
            throw SqlErrors.duplicateObject(
                    "%s is already member of publication \"%s\""
                            .formatted(description, publication.name()));
        }
    }
}
