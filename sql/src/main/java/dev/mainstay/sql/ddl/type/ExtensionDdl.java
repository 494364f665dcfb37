package dev.mainstay.sql.ddl.type;

import dev.mainstay.sql.ast.ObjectStmt.CreateExtensionStmt;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CollationCatalog;
import dev.mainstay.sql.catalog.Comment;
import dev.mainstay.sql.catalog.Extension;
import dev.mainstay.sql.catalog.ExtensionMembers;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.dependency.StoredSqlRewrite;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.function.Extensions;
import dev.mainstay.sql.function.OperatorCatalog;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// CREATE EXTENSION, which makes an extension's built-in objects available, and ALTER EXTENSION.
public final class ExtensionDdl {

    private final DdlStatement ddl;

    public ExtensionDdl(DdlStatement ddl) {
        this.ddl = ddl;
    }

    public void create(CreateExtensionStmt statement) {
        var name = statement.extname();
        if (find(name) != null) {
            var message = "extension \"" + name + "\" already exists";
            if (!statement.ifNotExists()) {
                throw SqlErrors.duplicateObject(message);
            }
            ddl.notice(SqlState.DUPLICATE_OBJECT, message + ", skipping");
            return;
        }
        var available = Extensions.named(name);
        if (available == null) {
            throw SqlErrors.notSupported("extension \"" + name + "\" is not available")
                    .withHint("pg_available_extensions lists those that are.");
        }
        ddl.permissions().checkCreateExtension(name, available.isTrusted());
        String schema = null;
        for (var option : statement.options()) {
            if (option.defname().equals("schema")) {
                schema = option.text();
            } else if (option.defname().equals("version")
                    && !available.version().equals(option.text())) {
                throw SqlErrors.invalidParameter(
                        "extension \"%s\" has no installation script nor update path for version \"%s\""
                                .formatted(name, option.text()));
            }
        }
        int namespace = ddl.creationNamespace(schema);
        checkNamesAreFree(available.oid(), namespace);
        boolean isAscii = CollationCatalog.of(ddl.view()).isDefaultAscii();
        ddl.put(
                new Extension(
                        available.oid(),
                        name,
                        namespace,
                        ddl.owner(),
                        available.version(),
                        isAscii));
        ddl.put(
                new Comment(
                        BuiltInObjects.CLASS_EXTENSION, available.oid(), 0, available.comment()));
    }

    /// ALTER EXTENSION … SET SCHEMA.
    public void move(String name, int namespace) {
        var old = get(name);
        ddl.permissions().checkOwner(old);
        ddl.permissions().checkCreate(namespace);
        if (old.namespace() == namespace) {
            return;
        }
        if (Extensions.PREINSTALLED.contains(old)) {
            throw SqlErrors.notSupported("extension \"" + name + "\" does not support SET SCHEMA");
        }
        checkNamesAreFree(old.oid(), namespace);
        var texts = StoredSqlRewrite.ofUsers(ddl, old.oid());
        ddl.put(old.with(namespace, old.owner()));
        texts.finish();
    }

    private void checkNamesAreFree(int extension, int namespace) {
        ExtensionMembers.types(extension)
                .forEach(type -> new TypeDdl(ddl).checkFree(namespace, type.name()));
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
                if (ddl.view().routines(function.name()).stream()
                        .anyMatch(own ->
                                own.namespace() == namespace
                                        && own.inputTypes().equals(function.argumentTypes()))) {
                    throw new SqlException(
                            SqlState.DUPLICATE_FUNCTION,
                            "function \"%s\" already exists with same argument types"
                                    .formatted(function.name()));
                }
            }
        }
    }

    public @Nullable Extension find(String name) {
        return Extensions.installed(ddl.view()).stream()
                .filter(extension -> extension.name().equals(name))
                .findFirst()
                .orElse(null);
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
