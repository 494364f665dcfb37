package dev.mainstay.sql.ddl.extension;

import dev.mainstay.sql.access.RolePrivileges;
import dev.mainstay.sql.ast.ObjectStmt;
import dev.mainstay.sql.ast.RawStmt;
import dev.mainstay.sql.ast.SessionStmt;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.Extension;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.extension.ExtensionFiles;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.function.Extensions;
import dev.mainstay.sql.function.Statements;
import dev.mainstay.sql.kind.AclPrivilege;
import dev.mainstay.sql.parse.Parser;
import dev.mainstay.sql.type.IdentifierQuoting;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/// Runs one script of an extension, under the role and the settings that PostgreSQL gives it.
final class ScriptRunner {

    private static final Pattern ECHO = Pattern.compile("(?md)^\\\\echo.*$");

    /// No quoting of a name is safe in all places of a script if the name has one of these.
    private static final String UNSAFE = "\"$'\\";

    private final Env env;
    private final Statements statements;
    private final ExtensionFiles.Script script;

    ScriptRunner(Env env, Statements statements, ExtensionFiles.Script script) {
        this.env = env;
        this.statements = statements;
        this.script = script;
    }

    /// Returns the conditions that the script gave to `pg_extension_config_dump`, by table.
    Map<Integer, String> run(Extension extension, List<Extension> required) {
        boolean isElevated = needsSuperuser();
        var text = substitute(extension, required);
        var parsed = parse(text);
        var outer = new HashMap<String, String>();
        settings(extension, required)
                .forEach((name, value) -> {
                    outer.put(name, Objects.requireNonNull(env.setting(name)));
                    env.set(name, value, true);
                });
        Runnable work = () -> parsed.forEach(statement -> run(statement, text));
        var identity = env.session().identity();
        var tables =
                env.session()
                        .extensionScript()
                        .run(
                                extension.oid(),
                                isElevated
                                        ? () -> identity.runAs(BuiltInObjects.SUPERUSER, work)
                                        : work);
        // After an error the rollback restores the settings.
        outer.forEach((name, value) -> env.set(name, value, true));
        return tables;
    }

    /// Returns whether the script runs as the superuser in place of the user. Throws if the user
    /// may not run it.
    private boolean needsSuperuser() {
        var identity = env.session().identity();
        var control = script.control();
        if (!control.needsSuperuser() || identity.isSuperuser()) {
            return false;
        }
        var catalog = env.catalog();
        var privileges = new RolePrivileges(catalog, catalog.requireRole(identity.currentRole()));
        if (control.isTrusted()
                && privileges.has(
                        RolePrivileges.database(catalog.currentDatabase()),
                        AclPrivilege.CREATE,
                        false)) {
            return true;
        }
        var verb = script.isUpdate() ? "update" : "create";
        var needed =
                control.isTrusted() ? "have CREATE privilege on current database" : "be superuser";
        throw SqlErrors.denied(
                        "permission denied to %s extension \"%s\""
                                .formatted(verb, script.extension()))
                .withHint("Must %s to %s this extension.".formatted(needed, verb));
    }

    private Map<String, String> settings(Extension extension, List<Extension> required) {
        var path = new ArrayList<>(List.of(schema(extension)));
        required.stream()
                .filter(one -> one.namespace() != BuiltInObjects.PG_CATALOG)
                .forEach(one -> path.add(schema(one)));
        path.replaceAll(IdentifierQuoting::quote);
        var settings = new HashMap<String, String>();
        settings.put("search_path", String.join(", ", path) + ", pg_temp");
        settings.put("check_function_bodies", "off");
        if (!"error".equals(env.setting("client_min_messages"))) {
            settings.put("client_min_messages", "warning");
        }
        return settings;
    }

    private String schema(Extension extension) {
        return Objects.requireNonNull(env.catalog().namespace(extension.namespace())).name();
    }

    private String substitute(Extension extension, List<Extension> required) {
        var text = ECHO.matcher(script.text()).replaceAll("");
        text = replace(text, "@extowner@", env.session().identity().currentUser(), "owner");
        if (!script.control().isRelocatable()) {
            text =
                    replace(
                            text,
                            "@extschema@",
                            schema(extension),
                            "\"" + extension.name() + "\" schema");
        }
        for (var one : required) {
            text =
                    replace(
                            text,
                            "@extschema:" + one.name() + "@",
                            schema(one),
                            "\"" + one.name() + "\" schema");
        }
        var library = script.control().library();
        return library == null ? text : text.replace("MODULE_PATHNAME", library);
    }

    private static String replace(String text, String mark, String name, String what) {
        if (text.contains(mark) && name.chars().anyMatch(c -> UNSAFE.indexOf(c) >= 0)) {
            throw SqlErrors.invalidText(
                    "invalid character in extension %s: must not contain any of \"%s\""
                            .formatted(what, UNSAFE));
        }
        return text.replace(mark, IdentifierQuoting.quote(name));
    }

    /// Parses the whole script, and refuses it for what cannot run before anything has run.
    private List<RawStmt> parse(String text) {
        List<RawStmt> parsed;
        try {
            parsed = Parser.parse(text);
        } catch (SqlException e) {
            int at =
                    Math.clamp(
                            e.fields().position() - 1L, 0, text.codePointCount(0, text.length()));
            throw placed(e.withoutPosition(), text, text.offsetByCodePoints(0, at));
        }
        for (var statement : parsed) {
            if (statement.stmt() instanceof ObjectStmt.CreateFunctionStmt function
                    && isInC(function)
                    && !Extensions.BUNDLED.containsKey(script.extension())) {
                throw SqlErrors.notSupported(
                                "extension \"%s\" has functions in C, which are not supported"
                                        .formatted(script.extension()))
                        .withDetail(
                                "The script \"%s\" defines the function %s in a shared library."
                                        .formatted(
                                                script.fileName(), function.funcname().getLast()))
                        .withHint(
                                "Only extensions that are written in SQL and PL/pgSQL can be"
                                        + " installed from files.");
            }
        }
        return parsed;
    }

    private static boolean isInC(ObjectStmt.CreateFunctionStmt function) {
        return function.options().stream()
                .anyMatch(option ->
                        option.defname().equals("language") && "c".equalsIgnoreCase(option.text()));
    }

    private void run(RawStmt statement, String text) {
        var sql = text.substring(statement.from(), statement.to()).stripLeading();
        try {
            if (statement.stmt() instanceof SessionStmt.TransactionStmt) {
                throw SqlErrors.notSupported(
                        "transaction control statements are not allowed within an extension"
                                + " script");
            }
            statements.run(sql);
        } catch (SqlException e) {
            throw placed(e, text, statement.to() - sql.length());
        }
    }

    private SqlException placed(SqlException error, String text, int offset) {
        long line = 1 + text.chars().limit(offset).filter(c -> c == '\n').count();
        var place = "extension script file \"%s\", near line %d".formatted(script.fileName(), line);
        var inner = error.fields().where();
        return error.withWhere(inner == null ? place : inner + "\n" + place);
    }
}
