package dev.mainstay.sql.ddl.extension;

import dev.mainstay.sql.ast.ObjectStmt.ExtensionMemberStmt;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.Extension;
import dev.mainstay.sql.catalog.ExtensionMembers;
import dev.mainstay.sql.catalog.ExtensionMembership;
import dev.mainstay.sql.catalog.Grants;
import dev.mainstay.sql.catalog.ObjectAddress;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.deparse.ObjectDescriptions;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Extensions;
import java.util.Objects;
import java.util.function.Supplier;

/// ALTER EXTENSION … ADD and DROP.
public final class MemberDdl {

    private final DdlStatement ddl;

    public MemberDdl(DdlStatement ddl) {
        this.ddl = ddl;
    }

    /// @param lookUp finds the statement's object, and checks that the user owns it
    public void run(ExtensionMemberStmt statement, Supplier<ObjectAddress> lookUp) {
        switch (statement.objtype()) {
            case DATABASE,
                    EXTENSION,
                    INDEX,
                    PUBLICATION,
                    ROLE,
                    STATISTIC_EXT,
                    SUBSCRIPTION,
                    TABLESPACE ->
                    throw SqlErrors.invalidObject(
                            "cannot add an object of this type to an extension");
            case TABLE,
                    VIEW,
                    MATVIEW,
                    SEQUENCE,
                    FOREIGN_TABLE,
                    TYPE,
                    DOMAIN,
                    SCHEMA,
                    OPERATOR,
                    CAST,
                    FUNCTION,
                    PROCEDURE,
                    ROUTINE,
                    AGGREGATE,
                    COLLATION,
                    TSCONFIGURATION,
                    TSDICTIONARY -> {}
            default ->
                    throw SqlErrors.notSupported(
                            statement.objtype().keywords()
                                    + " is not supported as a member of an extension");
        }
        var extension = new ExtensionDdl(ddl).get(statement.extname());
        ddl.permissions().checkOwner(extension);
        var object = lookUp.get();
        if (Extensions.PREINSTALLED.contains(extension)
                || CatalogKeys.isBuiltIn(object.object())
                || ExtensionMembers.find(object.object()) != null) {
            throw SqlErrors.notSupported(
                    "cannot change whether %s is a member of extension \"%s\", because one of them is built in"
                            .formatted(describe(object), extension.name()));
        }
        ddl.locks.lockForChange(extension);
        if (statement.isAdded()) {
            add(extension, object);
        } else {
            remove(extension, object);
        }
    }

    private void add(Extension extension, ObjectAddress object) {
        var known = ExtensionMembership.find(ddl.view(), object);
        if (known != null) {
            var other = Objects.requireNonNull(ddl.view().extension(known.extension()));
            throw SqlErrors.wrongState(
                    "%s is already a member of extension \"%s\""
                            .formatted(describe(object), other.name()));
        }
        if (object.catalog() == BuiltInObjects.CLASS_NAMESPACE
                && object.object() == extension.namespace()) {
            throw SqlErrors.wrongState(
                    "cannot add schema \"%s\" to extension \"%s\" because the schema contains the extension"
                            .formatted(
                                    Objects.requireNonNull(ddl.view().namespace(object.object()))
                                            .name(),
                                    extension.name()));
        }
        var grants =
                ddl.view().mentioning(object.object()).stream()
                        .filter(one ->
                                one instanceof Grants acl && acl.catalog() == object.catalog())
                        .map(Grants.class::cast)
                        .toList();
        ddl.put(new ExtensionMembership(object, extension.oid(), grants));
    }

    private void remove(Extension extension, ObjectAddress object) {
        var known = ExtensionMembership.find(ddl.view(), object);
        if (known == null || known.extension() != extension.oid()) {
            throw SqlErrors.wrongState(
                    "%s is not a member of extension \"%s\""
                            .formatted(describe(object), extension.name()));
        }
        ddl.drop(known);
        var rest =
                extension.configTables().stream()
                        .filter(table -> table.oid() != object.object())
                        .toList();
        if (rest.size() < extension.configTables().size()) {
            ddl.put(extension.withConfigTables(rest));
        }
    }

    private String describe(ObjectAddress object) {
        return new ObjectDescriptions(ddl.view()).of(object);
    }
}
