package dev.mainstay.sql.analyze;

import dev.mainstay.sql.catalog.CatalogReads;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.CollationCatalog;
import dev.mainstay.sql.catalog.RoleKeys;
import dev.mainstay.sql.catalog.TextSearchObject;
import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.function.OperatorCatalog;
import dev.mainstay.sql.function.ProcedureCatalog;
import dev.mainstay.sql.kind.TypeCategory;
import dev.mainstay.sql.type.AclItem;
import dev.mainstay.sql.type.ObjectNames;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.TypeNames;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// Converts between oids and names for the reg* types, in one view of the catalog. Unqualified
/// names are looked up in the search path.
public final class RegTypeNames implements ObjectNames {

    private static final int PG_CATALOG = 11;

    private final CatalogView catalog;
    private final List<Integer> searchPath;
    private final ObjectNames session;
    private final boolean isStoredSql;
    private final IntConsumer schemas;

    public RegTypeNames(CatalogView catalog) {
        this(catalog, _ -> {});
    }

    /// @param schemas receives each schema by which a name is qualified, to check USAGE
    public RegTypeNames(CatalogView catalog, IntConsumer schemas) {
        this(catalog, catalog.searchPath(), ObjectNames.NONE, false, schemas);
    }

    /// @param session the delegate for domain checks and notices
    RegTypeNames(
            CatalogView catalog,
            List<Integer> searchPath,
            ObjectNames session,
            boolean isStoredSql,
            IntConsumer schemas) {
        this.schemas = schemas;
        this.catalog = catalog;
        this.searchPath = searchPath;
        this.session = session;
        this.isStoredSql = isStoredSql;
    }

    @Override
    public void checkDomain(int domain, @Nullable Object value) {
        if (!isStoredSql) {
            CatalogReads.noteUnrepeatable();
        }
        session.checkDomain(domain, value);
    }

    @Override
    public AclItem.@Nullable Roles aclRoles() {
        return isStoredSql ? null : new RoleKeys(catalog);
    }

    @Override
    public int typmod(String typeName) {
        return new ObjectNameReader(catalog, searchPath, schemas)
                .typeWithModifier(typeName)
                .typmod();
    }

    @Override
    public void noteClockRead() {
        CatalogReads.noteUnrepeatable();
    }

    @Override
    public void sendNotice(Notice notice) {
        session.sendNotice(notice);
    }

    @Override
    public long oid(int type, String name) {
        return Integer.toUnsignedLong(
                new ObjectNameReader(catalog, searchPath, schemas).read(type, name));
    }

    @Override
    public String name(int type, long oid) {
        int id = (int) oid;
        var name =
                switch (type) {
                    case Oids.REGCLASS -> relation(id);
                    case Oids.REGTYPE -> type(id);
                    case Oids.REGNAMESPACE -> {
                        var namespace = catalog.namespace(id);
                        yield namespace == null ? null : catalog.quote(namespace.name());
                    }
                    case Oids.REGROLE -> {
                        var role = catalog.role(id);
                        yield role == null ? null : catalog.quote(role.name());
                    }
                    case Oids.REGCOLLATION -> CollationCatalog.of(catalog).name(id);
                    case Oids.REGPROC, Oids.REGPROCEDURE -> function(id, type == Oids.REGPROC);
                    case Oids.REGCONFIG, Oids.REGDICTIONARY -> {
                        var object = TextSearchObject.find(catalog, id);
                        yield object == null ? null : object.displayName(catalog, searchPath);
                    }
                    case Oids.REGOPER, Oids.REGOPERATOR -> operator(id, type == Oids.REGOPER);
                    default -> null;
                };
        return name == null ? Long.toString(oid) : name;
    }

    private @Nullable String relation(int oid) {
        var relation = catalog.relation(oid);
        if (relation != null) {
            return qualified(relation.namespace(), relation.name());
        }
        var table = catalog.tableOfIndex(oid);
        var index = table == null ? null : table.index(oid);
        return table == null || index == null ? null : qualified(table.namespace(), index.name());
    }

    /// Returns the name, with its schema unless the search path finds the same relation.
    private String qualified(int namespace, String name) {
        for (int path : searchPath) {
            if (path == namespace) {
                return catalog.quote(name);
            }
            if (catalog.relation(path, name) != null || catalog.tableOfIndex(path, name) != null) {
                break;
            }
        }
        return prefix(namespace) + catalog.quote(name);
    }

    private String prefix(int namespace) {
        var schema = catalog.namespace(namespace);
        return schema == null ? "" : catalog.quote(schema.name()) + ".";
    }

    private @Nullable String type(int oid) {
        var type = catalog.type(oid);
        return type == null ? null : type(type);
    }

    private String type(PgType type) {
        if (type.category() == TypeCategory.ARRAY && type.array() == 0 && type.element() != 0) {
            var element = catalog.type(type.element());
            return element == null ? type.name() : type(element) + "[]";
        }
        var plain = TypeNames.format(type);
        var name = catalog.quotesAll() ? TypeNames.quoteAll(type, plain) : plain;
        for (int path : searchPath) {
            if (path == type.namespace()) {
                return name;
            }
            if (catalog.type(path, type.name()) != null) {
                break;
            }
        }
        return type.namespace() == PG_CATALOG ? name : prefix(type.namespace()) + name;
    }

    private @Nullable String function(int oid, boolean isNameOnly) {
        var procedure = ProcedureCatalog.of(catalog, oid);
        if (procedure == null) {
            return null;
        }
        var name = catalog.quote(procedure.name());
        var visible =
                ProcedureCatalog.visible(
                        catalog, procedure.name(), OperatorCatalog.searchPath(catalog, searchPath));
        boolean isVisible = visible.stream().anyMatch(found -> found.oid() == oid);
        if (isNameOnly) {
            return isVisible && visible.size() == 1 ? name : prefix(procedure.namespace()) + name;
        }
        var signature = new StringJoiner(",", name + "(", ")");
        procedure.argumentTypes().forEach(type -> signature.add(type(type)));
        return isVisible ? signature.toString() : prefix(procedure.namespace()) + signature;
    }

    private @Nullable String operator(int oid, boolean isNameOnly) {
        var operator = OperatorCatalog.of(catalog, oid);
        if (operator == null) {
            return null;
        }
        var visible = OperatorCatalog.visible(catalog, operator.name(), searchPath);
        boolean isPlain = visible.contains(operator) && (!isNameOnly || visible.size() == 1);
        var name = (isPlain ? "" : prefix(operator.namespace())) + operator.name();
        return isNameOnly
                ? name
                : name
                        + "("
                        + (operator.left() == 0 ? "NONE" : type(operator.left()))
                        + ","
                        + type(operator.right())
                        + ")";
    }
}
