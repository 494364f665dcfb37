package dev.mainstay.sql.ddl.role;

import dev.mainstay.sql.analyze.TypeResolver;
import dev.mainstay.sql.ast.ObjectStmt.AlterOwnerStmt;
import dev.mainstay.sql.ast.ObjectType;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.CatalogObject;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.CatalogView.Namespace;
import dev.mainstay.sql.catalog.Collation;
import dev.mainstay.sql.catalog.DefaultGrants;
import dev.mainstay.sql.catalog.ExtendedStatistics;
import dev.mainstay.sql.catalog.Extension;
import dev.mainstay.sql.catalog.ExtensionMembership;
import dev.mainstay.sql.catalog.Grants;
import dev.mainstay.sql.catalog.ObjectAddress;
import dev.mainstay.sql.catalog.PgDatabase;
import dev.mainstay.sql.catalog.Publication;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.catalog.Subscription;
import dev.mainstay.sql.catalog.TextSearchObject;
import dev.mainstay.sql.catalog.UserOperator;
import dev.mainstay.sql.catalog.UserType;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.RelationDraft;
import dev.mainstay.sql.ddl.database.DatabaseDdl;
import dev.mainstay.sql.ddl.replication.PublicationDdl;
import dev.mainstay.sql.ddl.replication.SubscriptionDdl;
import dev.mainstay.sql.ddl.routine.AlterRoutine;
import dev.mainstay.sql.ddl.routine.OperatorDdl;
import dev.mainstay.sql.ddl.table.SequenceDdl;
import dev.mainstay.sql.ddl.table.StatisticsDdl;
import dev.mainstay.sql.ddl.type.CollationDdl;
import dev.mainstay.sql.ddl.type.TextSearchDdl;
import dev.mainstay.sql.ddl.type.TypeDdl;
import dev.mainstay.sql.deparse.ObjectDescriptions;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.system.RoleDependencies;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// ALTER … OWNER TO and REASSIGN OWNED, and the list of what depends on a role.
public final class OwnershipDdl {

    private final DdlStatement ddl;

    public OwnershipDdl(DdlStatement ddl) {
        this.ddl = ddl;
    }

    /// Describes what a role owns and what it was granted, oldest objects first.
    List<String> describeDependents(int role) {
        var lines = describeDependents(role, ddl.view(), ddl.view().objects());
        var largeObjects = new LargeObjectDdl(ddl);
        lines.addAll(largeObjects.describeDependents(role));
        for (var database : ddl.editor.newestCommitted().databases()) {
            if (database.oid() != ddl.view().databaseOid()) {
                var other = ddl.editor.newestCommitted(database.oid());
                int count =
                        describeDependents(role, other, other.ownObjects()).size()
                                + largeObjects.countDependents(role, database.oid());
                if (count > 0) {
                    lines.add(
                            "%d object%s in database %s"
                                    .formatted(count, count == 1 ? "" : "s", database.name()));
                }
            }
        }
        return lines;
    }

    private static List<String> describeDependents(
            int role, CatalogView catalog, Collection<CatalogObject> objects) {
        var owned = new TreeMap<Long, String>();
        var defaults = new ArrayList<String>();
        for (var object : objects) {
            if (object instanceof Relation table) {
                table.rowSecurity().policies().stream()
                        .filter(policy -> policy.roles().contains(role))
                        .forEach(policy -> add(catalog, owned, "target of ", policy.address()));
            }
            var ownership = RoleDependencies.ownership(object);
            if (ownership != null && ownership.owner() == role) {
                add(catalog, owned, "owner of ", ownership.object());
            }
            switch (object) {
                case Grants g when g.list().stream().anyMatch(x -> x.grantee() == role) ->
                        add(
                                catalog,
                                owned,
                                "privileges for ",
                                new ObjectAddress(g.catalog(), g.object(), g.column()));
                case DefaultGrants d when d.role() == role ->
                        defaults.add("owner of " + describe(catalog, d));
                case DefaultGrants d when d.list().stream().anyMatch(x -> x.grantee() == role) ->
                        defaults.add("privileges for " + describe(catalog, d));
                default -> {}
            }
        }
        defaults.addAll(0, owned.values());
        return defaults;
    }

    /// Adds a line for an object. Ownership hides the owner's own privileges.
    private static void add(
            CatalogView catalog, Map<Long, String> owned, String how, ObjectAddress node) {
        var relation = catalog.relation(node.object());
        var shown =
                relation != null && relation.kind() == RelationKind.COMPOSITE_TYPE
                        ? new ObjectAddress(BuiltInObjects.CLASS_TYPE, relation.rowType(), 0)
                        : node;
        var line = how + new ObjectDescriptions(catalog).of(shown);
        long key = Integer.toUnsignedLong(node.object()) << 16 | node.column();
        owned.merge(key, line, (a, b) -> a.startsWith("owner") ? a : b);
    }

    private static String describe(CatalogView catalog, DefaultGrants grants) {
        var what =
                switch (grants.kind()) {
                    case RELATION -> "relations";
                    case SEQUENCE -> "sequences";
                    case FUNCTION -> "functions";
                    case TYPE -> "types";
                    case LARGE_OBJECT -> "large objects";
                    default -> "schemas";
                };
        var role = catalog.role(grants.role());
        var schema = catalog.namespace(grants.namespace());
        return "default privileges on new %s belonging to role %s%s"
                .formatted(
                        what,
                        role == null ? "" : role.name(),
                        schema == null ? "" : " in schema " + schema.name());
    }

    public void alter(AlterOwnerStmt statement) {
        int owner = ddl.role(statement.newowner());
        var names = statement.object().names();
        if (statement.objectType() == ObjectType.SCHEMA) {
            var namespace = ddl.view().requireNamespace(names.getFirst());
            ddl.permissions().checkOwner(namespace);
            ddl.permissions().checkNewSchemaOwner(owner);
            ddl.put(new Namespace(namespace.oid(), namespace.name(), owner));
            return;
        }
        if (statement.objectType() == ObjectType.LARGEOBJECT) {
            new LargeObjectDdl(ddl).changeOwner(statement.object(), owner);
            return;
        }
        if (statement.objectType() == ObjectType.COLLATION) {
            new CollationDdl(ddl).changeOwner(names, owner);
            return;
        }
        if (statement.objectType() == ObjectType.STATISTIC_EXT) {
            new StatisticsDdl(ddl).changeOwner(names, owner);
            return;
        }
        if (statement.objectType() == ObjectType.DATABASE) {
            new DatabaseDdl(ddl).changeOwner(names.getFirst(), owner);
            return;
        }
        if (TextSearchDdl.concerns(statement.objectType())) {
            new TextSearchDdl(ddl).changeOwner(statement.objectType(), names, owner);
            return;
        }
        if (statement.objectType() == ObjectType.PUBLICATION) {
            new PublicationDdl(ddl).changeOwner(names.getFirst(), owner);
            return;
        }
        if (statement.objectType() == ObjectType.SUBSCRIPTION) {
            new SubscriptionDdl(ddl).changeOwner(names.getFirst(), owner);
            return;
        }
        if (statement.objectType() == ObjectType.OPERATOR) {
            new OperatorDdl(ddl).changeOwner(statement.object(), owner);
            return;
        }
        if (statement.objectType() == ObjectType.FUNCTION
                || statement.objectType() == ObjectType.AGGREGATE
                || statement.objectType() == ObjectType.PROCEDURE
                || statement.objectType() == ObjectType.ROUTINE) {
            new AlterRoutine(ddl).changeOwner(statement.objectType(), statement.object(), owner);
            return;
        }
        alterType(statement, owner);
    }

    private void alterType(AlterOwnerStmt statement, int owner) {
        var written = statement.object().type();
        if (written == null) {
            throw SqlException.unsupported(
                    "ALTER " + statement.objectType().keywords() + " … OWNER TO");
        }
        var type = new TypeDdl(ddl).get(written.names());
        if (type != null) {
            ddl.permissions().checkOwner(type);
            ddl.permissions().checkNewOwner(owner, type.namespace());
            ddl.put(type.withOwner(owner));
            return;
        }
        int oid = TypeResolver.resolve(written, ddl.view()).type();
        var known = ddl.view().type(oid);
        var relation = known == null ? null : ddl.view().relation(known.relation());
        if (relation == null) {
            throw ObjectErrors.noType(written.text());
        }
        ddl.permissions().checkTypeOwner(oid, relation.owner());
        ddl.permissions().checkNewOwner(owner, relation.namespace());
        new SequenceDdl(ddl).changeOwner(relation, owner);
    }

    /// REASSIGN OWNED.
    public void reassign(int from, int to) {
        var role = ddl.view().role(from);
        if (role != null && CatalogKeys.isBuiltIn(from)) {
            throw SqlErrors.stillDependedOn(
                    "cannot reassign ownership of objects owned by role "
                            + role.name()
                            + " because they are required by the database system");
        }
        new LargeObjectDdl(ddl).reassign(from, to);
        for (var object : List.copyOf(ddl.view().objects())) {
            switch (object) {
                case Relation r when r.owner() == from -> {
                    var draft = new RelationDraft(r);
                    draft.owner = to;
                    ddl.put(draft.build());
                }
                case Namespace n when n.owner() == from ->
                        ddl.put(new Namespace(n.oid(), n.name(), to));
                case PgDatabase d when d.owner() == from -> ddl.put(d.with(d.name(), to));
                case Extension e when e.owner() == from -> ddl.put(e.with(e.namespace(), to));
                case ExtensionMembership m when !m.replacing(from, to).equals(m) ->
                        ddl.put(m.replacing(from, to));
                case UserOperator o when o.owner() == from -> ddl.put(o.with(o.namespace(), to));

                case Collation c when c.owner() == from ->
                        ddl.put(c.with(c.namespace(), c.name(), to));
                case Publication p when p.owner() == from ->
                        new PublicationDdl(ddl).changeOwner(p.name(), to);
                case Subscription s
                        when s.owner() == from && s.database() == ddl.view().databaseOid() ->
                        new SubscriptionDdl(ddl).changeOwner(s.name(), to);
                case TextSearchObject s when s.owner() == from ->
                        ddl.put(s.with(s.namespace(), s.name(), to));
                case ExtendedStatistics s when s.owner() == from -> ddl.put(s.withOwner(to));
                case UserType t when t.owner() == from -> ddl.put(t.withOwner(to));
                case Routine f when f.owner() == from -> new AlterRoutine(ddl).changeOwner(f, to);
                default -> {}
            }
        }
    }
}
