package dev.mainstay.sql.deparse;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Collation;
import dev.mainstay.sql.catalog.CollationCatalog;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Shape18;
import dev.mainstay.sql.catalog.TextSearchObject;
import dev.mainstay.sql.function.OperatorCatalog;
import dev.mainstay.sql.function.Procedure;
import dev.mainstay.sql.function.ProcedureCatalog;
import dev.mainstay.sql.type.IdentifierQuoting;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.TypeNames;
import dev.mainstay.sql.type.Types;
import org.jspecify.annotations.Nullable;

/// Formats object names for SQL text. For display, a name gets its schema if the search path would
/// not find it. For storage, every name outside `pg_catalog` gets its schema.
public final class ObjectNameText {

    private static final int PG_CATALOG = 11;

    private final CatalogView catalog;
    final boolean isForStorage;

    /// @param isForStorage whether names must not depend on the search path
    public ObjectNameText(CatalogView catalog, boolean isForStorage) {
        this.catalog = catalog;
        this.isForStorage = isForStorage;
    }

    public CatalogView catalog() {
        return catalog;
    }

    /// Quotes a name. Stored SQL is the same in both shapes, because texts are compared.
    String quote(String name) {
        return isForStorage ? IdentifierQuoting.quote(name) : catalog.quote(name);
    }

    /// Returns the name of a relation or an index.
    public String relation(int oid) {
        var relation = catalog.relation(oid);
        if (relation != null) {
            return relation(relation);
        }
        var table = catalog.tableOfIndex(oid);
        var index = table == null ? null : table.index(oid);
        return table == null || index == null
                ? Integer.toUnsignedString(oid)
                : qualified(
                        table.namespace(),
                        index.name(),
                        catalog.isVisible(table.namespace(), index.name()));
    }

    /// Returns whether a relation's name must say that it has the shape of PostgreSQL 18.
    boolean marksShape(Relation relation) {
        return isForStorage && Shape18.variant(relation.oid()) != null;
    }

    public String relation(Relation relation) {
        return qualified(
                relation.namespace(),
                relation.name(),
                catalog.isVisible(relation.namespace(), relation.name()));
    }

    /// Returns an operator as an expression writes it: `+` or `OPERATOR(public.+)`.
    String operator(int oid, String binding) {
        var operator = OperatorCatalog.get(catalog, oid);
        boolean isPlain =
                isForStorage
                        ? operator.namespace() == PG_CATALOG
                        : OperatorCatalog.isVisible(catalog, operator);
        return isPlain && binding.isEmpty()
                ? operator.name()
                : "OPERATOR%s(%s.%s)"
                        .formatted(binding, schema(operator.namespace()), operator.name());
    }

    public String procedure(Procedure procedure) {
        // PostgreSQL 16 reserves `system_user`, so that name always needs its schema.
        if (procedure.isNewer()
                && (isForStorage
                        || procedure.name().equals("system_user")
                        || ProcedureCatalog.hasUserFunction(
                                catalog, procedure.name(), catalog.searchPath()))) {
            // The bare name could mean the user's function.
            return schema(PG_CATALOG) + "." + quote(procedure.name());
        }
        return procedure(procedure.namespace(), procedure.name());
    }

    public String procedure(int namespace, String name) {
        return qualified(namespace, name, catalog.searchPath().contains(namespace));
    }

    public String collation(int oid) {
        var collations = CollationCatalog.of(catalog);
        var collation = collations.get(oid);
        if (isForStorage && Collation.isNewer(oid)) {
            // The bare name could come to mean a user's collation.
            return schema(PG_CATALOG) + "." + quote(collation.name());
        }
        return qualified(collation.namespace(), collation.name(), collations.isVisible(collation));
    }

    /// Returns the name of a text search object, or null if there is none.
    @Nullable String textSearch(int oid) {
        var object = TextSearchObject.find(catalog, oid);
        return object == null
                ? null
                : qualified(
                        object.namespace(),
                        object.name(),
                        object.isVisible(catalog, catalog.searchPath()));
    }

    private String qualified(int namespace, String name, boolean isVisible) {
        boolean isPlain = isForStorage ? namespace == PG_CATALOG : isVisible;
        return isPlain ? quote(name) : schema(namespace) + "." + quote(name);
    }

    /// Returns the quoted name of a schema.
    public String schema(int namespace) {
        var schema = catalog.namespace(namespace);
        return schema == null ? Integer.toUnsignedString(namespace) : quote(schema.name());
    }

    /// Returns a type's name as `format_type` does.
    public String type(int oid, int typmod) {
        var type = catalog.type(oid);
        return type == null ? "???" : type(type, typmod);
    }

    private String type(PgType type, int typmod) {
        var element = element(type);
        if (element != null) {
            return type(element, typmod) + "[]";
        }
        if (isForStorage && Types.isOfVariant(type.oid())) {
            return Shape18.SCHEMA + "." + type.name();
        }
        if (type.namespace() != PG_CATALOG) {
            return qualified(type.namespace(), type.name(), catalog.isVisible(type))
                    + TypeNames.dimensions(type, typmod);
        }
        var name = TypeNames.format(type, typmod);
        return !isForStorage && catalog.quotesAll() ? TypeNames.quoteAll(type, name) : name;
    }

    private @Nullable PgType element(PgType type) {
        return type.isArray() ? catalog.type(type.element()) : null;
    }
}
