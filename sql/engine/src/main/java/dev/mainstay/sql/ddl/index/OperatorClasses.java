package dev.mainstay.sql.ddl.index;

import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.ExtensionMembers;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.ddl.StorageParameters;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.index.OperatorClass;
import dev.mainstay.sql.kind.IndexMethod;
import dev.mainstay.sql.type.TypeNames;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Looks up operator classes, which define what an index does with a type.
public final class OperatorClasses {

    private OperatorClasses() {}

    /// Returns a type's default btree class. Throws 42704 if it has none, like json.
    public static int of(int oid, CatalogView catalog) {
        return of(IndexMethod.BTREE, oid, catalog);
    }

    /// Returns a type's default class for a method, or throws 42704.
    static int of(IndexMethod method, int oid, CatalogView catalog) {
        var found = OperatorClass.findDefault(method, oid, catalog);
        if (found != null) {
            return found.oid();
        }
        var type = catalog.type(oid);
        throw SqlErrors.undefinedObject(
                        "data type %s has no default operator class for access method \"%s\""
                                .formatted(
                                        type == null ? "???" : TypeNames.format(type),
                                        method.label()))
                .withHint(
                        "You must specify an operator class for the index or define a default"
                                + " operator class for the data type.");
    }

    /// Returns a key's class for a new type. An explicit class, such as `text_pattern_ops`, stays
    /// and must accept that type.
    public static int retyped(Index.Part part, int type, CatalogView catalog) {
        var old = OperatorClass.of(part.operatorClass());
        return old.equals(OperatorClass.findDefault(old.method(), part.type(), catalog))
                ? of(old.method(), type, catalog)
                : checked(old.oid(), type, catalog);
    }

    /// Returns the class if it accepts the type, or throws 42804.
    public static int checked(int operatorClass, int oid, CatalogView catalog) {
        var known = OperatorClass.of(operatorClass);
        var type = Objects.requireNonNull(catalog.baseType(oid));
        if (known.accepts(type)) {
            return operatorClass;
        }
        throw SqlErrors.typeMismatch(
                "operator class \"%s\" does not accept data type %s"
                        .formatted(known.name(), TypeNames.format(type)));
    }

    /// Returns the class with this name, or throws 42704.
    public static int named(IndexMethod method, List<String> name, CatalogView catalog) {
        var schema = name.size() > 1 ? catalog.namespace(name.get(name.size() - 2)) : null;
        if (name.size() > 1 && schema == null) {
            throw ObjectErrors.noSchema(name.get(name.size() - 2));
        }
        return OperatorClass.of(method)
                .filter(one -> one.name().equals(name.getLast()))
                .filter(one ->
                        schema == null
                                ? ExtensionMembers.isOnPath(one.oid(), catalog)
                                : one.namespace(catalog) == schema.oid())
                .findFirst()
                .orElseThrow(() ->
                        SqlErrors.undefinedObject(
                                "operator class \"%s\" does not exist for access method \"%s\""
                                        .formatted(String.join(".", name), method.label())))
                .oid();
    }

    /// Returns the checked options of a class. They tune PostgreSQL's signatures and summaries,
    /// which exact tokens do not need, so they are only shown and dumped.
    static Map<String, String> options(int operatorClass, List<DefElem> given) {
        if (given.isEmpty()) {
            return Map.of();
        }
        var known = OperatorClass.of(operatorClass);
        var name = known.name();
        if (known.method() == IndexMethod.GIST
                && name.matches("tsvector_ops|gist_(trgm|hstore|_?ltree)_ops")) {
            return StorageParameters.SIGNATURE.read(given);
        }
        if (name.endsWith("_bloom_ops")) {
            return StorageParameters.BLOOM.read(given);
        }
        if (name.endsWith("_minmax_multi_ops")) {
            return StorageParameters.MINMAX_MULTI.read(given);
        }
        throw SqlErrors.invalidParameter("operator class " + name + " has no options");
    }
}
