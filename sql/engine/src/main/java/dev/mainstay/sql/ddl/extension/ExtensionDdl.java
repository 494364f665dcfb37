package dev.mainstay.sql.ddl.extension;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CollationCatalog;
import dev.mainstay.sql.catalog.Comment;
import dev.mainstay.sql.catalog.Extension;
import dev.mainstay.sql.catalog.ExtensionMembers;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.type.TypeDdl;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.function.Extensions;
import dev.mainstay.sql.function.OperatorCatalog;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds installed extensions, and installs a built-in one, which makes its seeds visible.
public final class ExtensionDdl {

    private final DdlStatement ddl;

    public ExtensionDdl(DdlStatement ddl) {
        this.ddl = ddl;
    }

    /// Returns false if no extension has the name. Otherwise returns true with `ifNotExists`, or
    /// throws.
    boolean exists(String name, boolean ifNotExists) {
        if (find(name) == null) {
            return false;
        }
        var message = "extension \"" + name + "\" already exists";
        if (!ifNotExists) {
            throw SqlErrors.duplicateObject(message);
        }
        ddl.notice(SqlState.DUPLICATE_OBJECT, message + ", skipping");
        return true;
    }

    void create(Extensions.Available available, @Nullable String schema, @Nullable String version) {
        var name = available.name();
        ddl.permissions().checkCreateExtension(name, available.isTrusted());
        if (version != null
                && !Extensions.namesVersion(version, available.oid(), available.version())) {
            throw noInstallPath(name, version);
        }
        int namespace = ddl.creationNamespace(schema);
        checkNamesAreFree(available.oid(), namespace);
        boolean isAscii = CollationCatalog.of(ddl.view()).isDefaultAscii();
        ddl.put(
                new Extension(available.oid(), name, namespace, ddl.owner(), available.version())
                        .withIsAscii(isAscii));
        ddl.put(
                new Comment(
                        BuiltInObjects.CLASS_EXTENSION, available.oid(), 0, available.comment()));
    }

    static SqlException noInstallPath(String name, String version) {
        return SqlErrors.invalidParameter(
                "extension \"%s\" has no installation script nor update path for version \"%s\""
                        .formatted(name, version));
    }

    /// Checks the names of a built-in extension's objects.
    void checkNamesAreFree(int extension, int namespace) {
        // Users cannot create types in `pg_catalog`, so no name is taken there.
        if (namespace != BuiltInObjects.PG_CATALOG) {
            ExtensionMembers.types(extension)
                    .forEach(type -> new TypeDdl(ddl).checkFree(namespace, type.name()));
        }
        for (var member : ExtensionMembers.of(extension)) {
            if (member.catalog() == BuiltInObjects.CLASS_OPERATOR) {
                var operator = BuiltInOperators.get(member.oid());
                var there =
                        OperatorCatalog.visible(ddl.view(), operator.name(), List.of(namespace));
                if (OperatorCatalog.exact(there, operator.left(), operator.right()) != null) {
                    throw new SqlException(
                            SqlState.DUPLICATE_FUNCTION,
                            "operator " + operator.name() + " already exists");
                }
            } else if (member.catalog() == BuiltInObjects.CLASS_PROCEDURE) {
                var function = BuiltInProcedures.get(member.oid());
                boolean isBuiltInToo =
                        BuiltInProcedures.named(function.name()).stream()
                                .anyMatch(other ->
                                        ExtensionMembers.find(other.oid()) == null
                                                && other.namespace() == namespace
                                                && other.argumentTypes()
                                                        .equals(function.argumentTypes()));
                if (isBuiltInToo
                        || ddl.view().routines(function.name()).stream()
                                .anyMatch(own ->
                                        own.namespace() == namespace
                                                && own.inputTypes()
                                                        .equals(function.argumentTypes()))) {
                    throw new SqlException(
                            SqlState.DUPLICATE_FUNCTION,
                            "function \"%s\" already exists with same argument types"
                                    .formatted(function.name()));
                }
            }
        }
    }

    public @Nullable Extension find(String name) {
        return Extensions.find(ddl.view(), name);
    }

    public Extension get(String name) {
        var extension = find(name);
        if (extension == null) {
            throw missing(name);
        }
        return extension;
    }

    public static void checkDroppable(String name) {
        if (Extensions.PREINSTALLED.stream().anyMatch(extension -> extension.name().equals(name))) {
            throw SqlErrors.stillDependedOn(
                    "cannot drop extension "
                            + name
                            + " because it is required by the database system");
        }
    }

    public static SqlException missing(String name) {
        return SqlErrors.undefinedObject("extension \"" + name + "\" does not exist");
    }
}
