package dev.mainstay.sql.ddl.type;

import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.ast.ObjectStmt;
import dev.mainstay.sql.ast.TypeName;
import dev.mainstay.sql.catalog.BuiltinLocales;
import dev.mainstay.sql.catalog.Collation;
import dev.mainstay.sql.catalog.CollationCatalog;
import dev.mainstay.sql.catalog.LibcLocales;
import dev.mainstay.sql.catalog.ObjectAddress;
import dev.mainstay.sql.ddl.ColumnTypes;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.DefinitionOptions;
import dev.mainstay.sql.ddl.ScriptMembers;
import dev.mainstay.sql.ddl.dependency.StoredSqlRewrite;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.type.BooleanOption;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// CREATE and ALTER COLLATION, like PostgreSQL's `collationcmds.c`.
public final class CollationDdl {

    private static final Set<String> OPTIONS =
            Set.of(
                    "from",
                    "locale",
                    "lc_collate",
                    "lc_ctype",
                    "provider",
                    "deterministic",
                    "rules",
                    "version");

    private final DdlStatement ddl;

    public CollationDdl(DdlStatement ddl) {
        this.ddl = ddl;
    }

    public void create(ObjectStmt.CreateCollationStmt statement) {
        int namespace = ddl.creationNamespace(statement.name());
        var name = statement.name().getLast();
        var options = options(statement.options());
        var from = options.get("from");
        var collation =
                (from == null ? define(options) : copy(from)).with(namespace, name, ddl.owner());
        if (isTaken(namespace, name)) {
            var message = "collation " + describe(collation) + " already exists";
            if (!statement.ifNotExists()) {
                throw SqlErrors.duplicateObject(message);
            }
            new ScriptMembers(ddl).checkSkip(CollationCatalog.of(ddl.view()).find(namespace, name));
            ddl.notice(SqlState.DUPLICATE_OBJECT, message + ", skipping");
            return;
        }
        ddl.put(collation);
    }

    private static String describe(Collation collation) {
        return '"'
                + collation.name()
                + '"'
                + (collation.encoding() < 0 ? "" : " for encoding \"UTF8\"");
    }

    private boolean isTaken(int namespace, String name) {
        return CollationCatalog.of(ddl.view()).find(namespace, name) != null
                || ddl.editor.isTaken(CatalogPrefix.COLLATION, namespace, name);
    }

    private static Map<String, DefElem> options(List<DefElem> written) {
        var options = new HashMap<String, DefElem>();
        for (var option : written) {
            if (!OPTIONS.contains(option.defname())) {
                throw SqlErrors.syntax(
                                "collation attribute \"" + option.defname() + "\" not recognized")
                        .at(option.location() + 1);
            }
            if (options.put(option.defname(), option) != null) {
                throw StatementErrors.conflictingOptions().at(option.location() + 1);
            }
        }
        if (options.containsKey("locale")
                && (options.containsKey("lc_collate") || options.containsKey("lc_ctype"))) {
            throw StatementErrors.conflictingOptions()
                    .withDetail("LOCALE cannot be specified together with LC_COLLATE or LC_CTYPE.");
        }
        if (options.containsKey("from") && options.size() > 1) {
            throw StatementErrors.conflictingOptions()
                    .withDetail("FROM cannot be specified together with any other options.");
        }
        return options;
    }

    private Collation copy(DefElem from) {
        var source =
                get(
                        switch (from.arg()) {
                            case DefElem.Names names -> names.names();
                            case TypeName type -> type.names();
                            case null, default -> List.of(text(from));
                        });
        if (source.oid() == Collation.DEFAULT) {
            throw SqlErrors.invalidObject("collation \"default\" cannot be copied");
        }
        return source.with()
                .oid(ddl.newOid())
                .namespace(0)
                .name("")
                .owner(0)
                .version(null)
                .build()
                .refreshed();
    }

    private Collation define(Map<String, DefElem> options) {
        var provider = options.containsKey("provider") ? text(options.get("provider")) : "libc";
        boolean isIcu = provider.equalsIgnoreCase("icu");
        boolean isBuiltin = provider.equalsIgnoreCase("builtin");
        if (!isIcu && !isBuiltin && !provider.equalsIgnoreCase("libc")) {
            throw SqlErrors.invalidObject("unrecognized collation provider: " + provider);
        }
        if (options.containsKey("rules")) {
            throw SqlException.unsupported("a collation with RULES");
        }
        var locale =
                isBuiltin
                        ? BuiltinLocales.canonical(locale(options, "locale"))
                        : locale(options, isIcu ? "locale" : "lc_collate");
        var ctype = isIcu || isBuiltin ? "" : locale(options, "lc_ctype");
        var deterministic = options.get("deterministic");
        boolean isDeterministic =
                deterministic == null || BooleanOption.isOn("deterministic", deterministic.text());
        if (!isIcu) {
            checkLibc(isBuiltin ? List.of() : List.of(locale, ctype), isDeterministic);
        }
        var version = options.get("version");
        var collation =
                new Collation(
                        ddl.newOid(),
                        0,
                        "",
                        0,
                        isIcu ? Collation.ICU : isBuiltin ? Collation.BUILTIN : Collation.LIBC,
                        isDeterministic,
                        isIcu || (isBuiltin && locale.equals("C")) ? -1 : Collation.UTF8,
                        locale,
                        ctype,
                        version == null ? null : text(version));
        var current = collation.refreshed();
        return version == null ? current : collation;
    }

    private static void checkLibc(List<String> locales, boolean isDeterministic) {
        if (!isDeterministic) {
            throw SqlErrors.notSupported(
                    "nondeterministic collations not supported with this provider");
        }
        for (var locale : locales) {
            if (!LibcLocales.exists(locale)) {
                throw SqlErrors.invalidParameter(
                                "could not create locale \"%s\": No such file or directory"
                                        .formatted(locale))
                        .withDetail(
                                "The known locales have names such as C, de_DE and en_US.UTF-8.");
            }
        }
    }

    private static String locale(Map<String, DefElem> options, String name) {
        var option = options.getOrDefault(name, options.get("locale"));
        if (option == null) {
            throw SqlErrors.invalidObject("parameter \"" + name + "\" must be specified");
        }
        return text(option);
    }

    private static String text(DefElem option) {
        return DefinitionOptions.value(option).text();
    }

    private Collation get(List<String> name) {
        return CollationCatalog.of(ddl.view()).get(ColumnTypes.findCollation(ddl, name, 0));
    }

    /// Returns a collation that the current role owns. Throws 42704 or 42501.
    Collation owned(List<String> name) {
        var collation = get(name);
        ddl.permissions().checkOwner(collation.owner(), "collation " + String.join(".", name));
        return collation;
    }

    /// Like [#owned], and refuses a predefined collation.
    public Collation changeable(List<String> name) {
        var collation = owned(name);
        if (!Collation.isUserDefined(collation.oid())) {
            throw SqlException.unsupported("changing a predefined collation");
        }
        return collation;
    }

    /// Returns the address for DROP, or null if the collation is missing and may be.
    public @Nullable ObjectAddress toDrop(List<String> name, boolean isMissingOk) {
        Collation collation;
        try {
            collation = get(name);
        } catch (SqlException e) {
            boolean isSchema = e.state() == SqlState.INVALID_SCHEMA_NAME;
            if (!isMissingOk || !(isSchema || e.state() == SqlState.UNDEFINED_OBJECT)) {
                throw e;
            }
            var missing = "collation \"" + String.join(".", name) + "\" does not exist";
            ddl.notice((isSchema ? e.getMessage() : missing) + ", skipping");
            return null;
        }
        if (!ddl.permissions().ownsSchema(collation.namespace())) {
            var _ = owned(name);
        }
        if (!Collation.isUserDefined(collation.oid())) {
            throw SqlErrors.stillDependedOn(
                    "cannot drop collation %s because it is required by the database system"
                            .formatted(CollationCatalog.of(ddl.view()).name(collation.oid())));
        }
        return collation.address();
    }

    public void rename(List<String> old, String name) {
        var collation = changeable(old);
        move(collation, collation.namespace(), name);
    }

    public void setSchema(List<String> name, IntSupplier target) {
        var collation = changeable(name);
        int namespace = target.getAsInt();
        if (collation.namespace() != namespace) {
            move(collation, namespace, collation.name());
        }
    }

    private void move(Collation collation, int namespace, String name) {
        ddl.permissions().checkCreate(namespace);
        var moved = collation.with(namespace, name, collation.owner());
        var taken =
                isTaken(namespace, name)
                        ? CollationCatalog.of(ddl.view()).find(namespace, name)
                        : null;
        if (taken != null) {
            throw SqlErrors.duplicateObject(
                    "collation %s already exists in schema \"%s\""
                            .formatted(
                                    describe(taken),
                                    Objects.requireNonNull(ddl.view().namespace(namespace))
                                            .name()));
        }
        var texts = StoredSqlRewrite.ofUsers(ddl, collation.oid());
        ddl.put(moved);
        texts.finish();
    }

    public void changeOwner(List<String> name, int owner) {
        var collation = changeable(name);
        ddl.permissions().checkNewOwner(owner, collation.namespace());
        ddl.put(collation.with(collation.namespace(), collation.name(), owner));
    }

    /// Records this node's version. Each index keeps the version of its keys until it is rebuilt.
    public void refresh(ObjectStmt.RefreshCollationStmt statement) {
        var collation = owned(statement.name());
        var refreshed =
                Collation.isUserDefined(collation.oid()) ? collation.refreshed() : collation;
        reportVersion(collation.version(), refreshed.version());
        if (!refreshed.equals(collation)) {
            ddl.put(refreshed);
        }
    }

    public void reportVersion(@Nullable String old, @Nullable String now) {
        ddl.notice(
                Objects.equals(old, now)
                        ? "version has not changed"
                        : "changing version from %s to %s".formatted(old, now));
    }
}
