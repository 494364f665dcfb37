package dev.mainstay.sql.ddl.extension;

import dev.mainstay.sql.ast.ObjectStmt.CreateExtensionStmt;
import dev.mainstay.sql.ast.ObjectStmt.UpdateExtensionStmt;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Comment;
import dev.mainstay.sql.catalog.Extension;
import dev.mainstay.sql.ddl.DdlContext;
import dev.mainstay.sql.ddl.DdlRunner;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.extension.ControlFile;
import dev.mainstay.sql.extension.ExtensionFiles;
import dev.mainstay.sql.extension.ExtensionFolders;
import dev.mainstay.sql.function.Extensions;
import dev.mainstay.sql.function.Statements;
import dev.mainstay.sql.type.IdentifierQuoting;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// CREATE EXTENSION and ALTER EXTENSION … UPDATE.
///
/// Concurrent DDL restarts a [DdlStatement], but a script must run once. So the work runs as a
/// procedure would: each change of the catalog is a statement of its own, between the statements of
/// the scripts. The files are read only here, and all that they define is stored in the catalog.
public final class ExtensionInstaller {

    private final DdlContext context;
    private final Statements statements;
    private final Options options;

    /// The extensions that are being installed, each required by the one before it.
    private final List<String> requiring = new ArrayList<>();

    private record Options(@Nullable String schema, @Nullable String version, boolean cascades) {

        static Options of(CreateExtensionStmt statement) {
            String schema = null;
            String version = null;
            var seen = new HashSet<String>();
            for (var option : statement.options()) {
                if (!seen.add(option.defname())) {
                    throw SqlErrors.syntax("conflicting or redundant options")
                            .at(option.location() + 1);
                }
                schema = option.defname().equals("schema") ? option.text() : schema;
                version = option.defname().equals("version") ? option.text() : version;
            }
            return new Options(schema, version, seen.contains("cascade"));
        }
    }

    private ExtensionInstaller(DdlContext context, Statements statements, Options options) {
        this.context = context;
        this.statements = statements;
        this.options = options;
    }

    public static void create(DdlStatement ddl, CreateExtensionStmt statement) {
        var name = statement.extname();
        if (new ExtensionDdl(ddl).exists(name, statement.ifNotExists())) {
            return;
        }
        checkNotNested(ddl, "CREATE");
        var options = Options.of(statement);
        var builtIn = Extensions.named(name);
        if (builtIn != null) {
            new ExtensionDdl(ddl).create(builtIn, options.schema, options.version);
        } else {
            run(
                    ddl,
                    options,
                    installer -> installer.install(name, options.version, statement.ifNotExists()));
        }
    }

    public static void update(DdlStatement ddl, UpdateExtensionStmt statement) {
        checkNotNested(ddl, "ALTER");
        var options = new Options(null, statement.version(), false);
        run(ddl, options, installer -> installer.update(statement.extname()));
    }

    private static void checkNotNested(DdlStatement ddl, String verb) {
        if (ddl.scriptExtension() != 0) {
            throw SqlErrors.notSupported("nested " + verb + " EXTENSION is not supported");
        }
    }

    private static void run(DdlStatement ddl, Options options, Consumer<ExtensionInstaller> work) {
        ddl.context
                .env()
                .routines()
                .runProcedure(statements ->
                        work.accept(new ExtensionInstaller(ddl.context, statements, options)));
    }

    /// Runs `work` as a statement of its own, whose changes [#catalog] then shows.
    private void change(Consumer<DdlStatement> work) {
        DdlRunner.run(
                context,
                ddl -> {
                    work.accept(ddl);
                    return -1;
                });
        statements.run("");
    }

    private void change(int oid, UnaryOperator<Extension> edit) {
        change(ddl -> ddl.put(edit.apply(Objects.requireNonNull(ddl.view().extension(oid)))));
    }

    private CatalogView catalog() {
        return context.env().catalog();
    }

    private ExtensionFiles files(String name) {
        return new ExtensionFolders(context.env().engine().cluster()).get(name);
    }

    private static String version(ExtensionFiles files, @Nullable String given) {
        var version = given == null ? files.control().defaultVersion() : given;
        if (version == null) {
            throw SqlErrors.invalidParameter("version to install must be specified");
        }
        ExtensionFolders.checkVersion(version);
        return version;
    }

    private void install(String name, @Nullable String wanted, boolean ifNotExists) {
        var files = files(name);
        var version = version(files, wanted);
        var path = files.versions().installPath(version);
        if (path == null) {
            throw ExtensionDdl.noInstallPath(name, version);
        }
        var script = files.script(null, path.getFirst());
        var control = script.control();
        int namespace = namespace(name, control);
        requiring.add(name);
        var required = installRequired(control);
        int oid = register(name, path.getFirst(), namespace, control, ifNotExists);
        if (oid != 0) {
            runScript(oid, path.getFirst(), script, required);
            runUpdates(oid, files, path);
        }
        requiring.removeLast();
    }

    /// Stores an extension and returns its oid, or 0 if another transaction was first.
    private int register(
            String name, String version, int namespace, ControlFile control, boolean ifNotExists) {
        var oid = new int[1];
        change(ddl -> {
            oid[0] = new ExtensionDdl(ddl).exists(name, ifNotExists) ? 0 : ddl.newOid();
            if (oid[0] == 0) {
                return;
            }
            if (ddl.view().namespace(namespace) == null) {
                throw new SqlException(
                        SqlState.INVALID_SCHEMA_NAME,
                        "the schema of extension \"" + name + "\" was dropped concurrently");
            }
            ddl.put(
                    new Extension(oid[0], name, namespace, ddl.owner(), version)
                            .withIsPinned(!control.isRelocatable()));
            var comment = control.comment();
            if (comment != null && !comment.isEmpty()) {
                ddl.put(new Comment(BuiltInObjects.CLASS_EXTENSION, oid[0], 0, comment));
            }
        });
        return oid[0];
    }

    /// Returns the schema for an extension. A schema that the control file names is created.
    private int namespace(String name, ControlFile control) {
        var given = options.schema;
        int namespace =
                given == null
                        ? catalog().creationNamespace()
                        : catalog().requireNamespace(given).oid();
        var fixed = control.schema();
        if (fixed != null) {
            if (given != null && !given.equals(fixed) && !options.cascades) {
                throw SqlErrors.notSupported(
                        "extension \"%s\" must be installed in schema \"%s\""
                                .formatted(name, fixed));
            }
            if (catalog().namespace(fixed) == null) {
                statements.run("CREATE SCHEMA " + IdentifierQuoting.quote(fixed));
            }
            return catalog().requireNamespace(fixed).oid();
        }
        if (namespace == 0) {
            throw new SqlException(
                    SqlState.INVALID_SCHEMA_NAME, "no schema has been selected to create in");
        }
        return namespace;
    }

    private List<Extension> installRequired(ControlFile control) {
        var required = new ArrayList<Extension>();
        for (var name : control.requires()) {
            if (Extensions.find(catalog(), name) == null) {
                installRequired(name);
            }
            required.add(Objects.requireNonNull(Extensions.find(catalog(), name)));
        }
        return required;
    }

    private void installRequired(String name) {
        if (!options.cascades) {
            throw notInstalled(name)
                    .withHint(
                            requiring.isEmpty()
                                    ? null
                                    : "Use CREATE EXTENSION ... CASCADE to install required"
                                            + " extensions too.");
        }
        if (requiring.contains(name)) {
            throw new SqlException(
                    SqlState.INVALID_RECURSION,
                    "cyclic dependency detected between extensions \"%s\" and \"%s\""
                            .formatted(name, requiring.getLast()));
        }
        change(ddl -> ddl.notice("installing required extension \"" + name + "\""));
        var builtIn = Extensions.named(name);
        if (builtIn == null) {
            install(name, null, true);
            return;
        }
        change(ddl -> {
            if (!new ExtensionDdl(ddl).exists(name, true)) {
                new ExtensionDdl(ddl).create(builtIn, options.schema, null);
            }
        });
    }

    private static SqlException notInstalled(String name) {
        return SqlErrors.undefinedObject("required extension \"" + name + "\" is not installed");
    }

    private void update(String name) {
        change(ddl -> {
            var known = new ExtensionDdl(ddl).get(name);
            ddl.permissions().checkOwner(known);
            if (!known.isBuiltIn()) {
                ddl.locks.lockExclusively(known);
            }
        });
        var extension = Objects.requireNonNull(Extensions.find(catalog(), name));
        var from = extension.version();
        var files = extension.isBuiltIn() ? null : files(name);
        var to =
                files == null
                        ? Objects.requireNonNullElse(options.version, from)
                        : version(files, options.version);
        if (Extensions.namesVersion(to, extension.oid(), from)) {
            change(ddl ->
                    ddl.notice(
                            "version \"%s\" of extension \"%s\" is already installed"
                                    .formatted(to, name)));
            return;
        }
        var path = files == null ? null : files.versions().updatePath(from, to);
        if (files == null || path == null) {
            throw SqlErrors.invalidParameter(
                    "extension \"%s\" has no update path from version \"%s\" to version \"%s\""
                            .formatted(name, from, to));
        }
        runUpdates(extension.oid(), files, path);
    }

    private void runUpdates(int oid, ExtensionFiles files, List<String> path) {
        for (int i = 1; i < path.size(); i++) {
            var script = files.script(path.get(i - 1), path.get(i));
            runScript(oid, path.get(i), script, installRequired(script.control()));
        }
    }

    /// Stores the version that a script leads to with its requirements, and runs the script.
    private void runScript(
            int oid, String version, ExtensionFiles.Script script, List<Extension> required) {
        var pinning =
                required.stream().filter(one -> script.control().noRelocate().contains(one.name()));
        var pinned = pinning.map(Extension::oid).toList();
        change(ddl -> {
            for (var one : required) {
                if (Extensions.find(ddl.view(), one.name()) == null) {
                    throw notInstalled(one.name());
                }
            }
            ddl.put(
                    Objects.requireNonNull(ddl.view().extension(oid))
                            .withVersion(version)
                            .withRequires(required.stream().map(Extension::oid).distinct().toList())
                            .withNoRelocate(pinned));
        });
        var extension = Objects.requireNonNull(catalog().extension(oid));
        var tables = new ScriptRunner(context.env(), statements, script).run(extension, required);
        statements.run("");
        if (!tables.isEmpty()) {
            change(oid, known -> known.withConfigTablesAdded(tables));
        }
    }
}
