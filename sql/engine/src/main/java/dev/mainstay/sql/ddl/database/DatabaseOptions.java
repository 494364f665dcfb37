package dev.mainstay.sql.ddl.database;

import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.catalog.BuiltinLocales;
import dev.mainstay.sql.catalog.LibcLocales;
import dev.mainstay.sql.catalog.PgDatabase;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.type.BooleanOption;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Reads and checks the options of CREATE DATABASE and ALTER DATABASE.
public final class DatabaseOptions {

    public static final Set<String> OF_ALTER =
            Set.of("is_template", "allow_connections", "connection_limit", "tablespace");

    static final Set<String> OF_CREATE =
            Set.of(
                    "is_template",
                    "allow_connections",
                    "connection_limit",
                    "tablespace",
                    "owner",
                    "template",
                    "encoding",
                    "locale",
                    "lc_collate",
                    "lc_ctype",
                    "locale_provider",
                    "icu_locale",
                    "icu_rules",
                    "builtin_locale",
                    "collation_version",
                    "strategy",
                    "location",
                    "oid");

    private final Map<String, DefElem> options = new HashMap<>();

    public DatabaseOptions(List<DefElem> written, Set<String> known) {
        for (var option : written) {
            if (!known.contains(option.defname())) {
                throw SqlErrors.syntax("option \"" + option.defname() + "\" not recognized")
                        .at(option.location() + 1);
            }
            if (options.put(option.defname(), option) != null) {
                throw StatementErrors.conflictingOptions().at(option.location() + 1);
            }
        }
        checkStorage();
        checkEncoding();
    }

    /// Returns an option's value, or null if it is not given or is DEFAULT.
    @Nullable String text(String name) {
        var option = options.get(name);
        return option == null ? null : option.text();
    }

    private String text(String name, String otherwise) {
        var text = text(name);
        return text == null ? otherwise : text;
    }

    /// Returns the database with the given options changed.
    public PgDatabase applyTo(PgDatabase database) {
        var builtin = builtinLocale();
        var collate =
                builtin == null
                        ? text("lc_collate", text("locale", database.collate()))
                        : builtin.equals("C") ? builtin : BuiltinLocales.UTF8;
        var ctype = builtin != null ? builtin : text("lc_ctype", text("locale", database.ctype()));
        boolean isCtypeKnown = builtin != null || ctype.equals(database.ctype());
        for (var locale : isCtypeKnown ? List.of(collate) : List.of(collate, ctype)) {
            if (!LibcLocales.exists(locale)) {
                throw SqlErrors.wrongObjectType("invalid locale name: \"" + locale + "\"");
            }
        }
        return database.with()
                .isTemplate(flag("is_template", database.isTemplate()))
                .allowsConnections(flag("allow_connections", database.allowsConnections()))
                .connectionLimit(connectionLimit(database.connectionLimit()))
                .collate(collate)
                .ctype(ctype)
                .icuLocale(icuLocale(database.icuLocale()))
                .build();
    }

    /// Returns the locale of the provider `builtin`, or null for another provider.
    private @Nullable String builtinLocale() {
        if (!text("locale_provider", "").equalsIgnoreCase("builtin")) {
            if (text("builtin_locale") != null) {
                throw SqlErrors.invalidObject(
                        "BUILTIN_LOCALE cannot be specified unless locale provider is builtin");
            }
            return null;
        }
        var locale = text("builtin_locale", text("locale", ""));
        if (locale.isEmpty()) {
            throw SqlErrors.invalidParameter("LOCALE or BUILTIN_LOCALE must be specified");
        }
        return BuiltinLocales.canonical(locale);
    }

    private @Nullable String icuLocale(@Nullable String inherited) {
        var provider = text("locale_provider", inherited == null ? "libc" : "icu");
        var given = text("icu_locale");
        if (provider.equalsIgnoreCase("icu")) {
            if (given == null && inherited == null) {
                throw SqlErrors.invalidParameter("ICU locale must be specified");
            }
            return given == null ? inherited : given;
        }
        if (!provider.matches("(?i)libc|builtin")) {
            throw SqlErrors.invalidObject("unrecognized locale provider: " + provider);
        }
        if (given != null) {
            throw SqlErrors.invalidObject(
                    "ICU locale cannot be specified unless locale provider is ICU");
        }
        return null;
    }

    /// Refuses another order than the template's, whose indexes are copied. Only template0 has
    /// none.
    static void checkLocale(PgDatabase database, PgDatabase template) {
        if (template.name().equals("template0")
                || database.collator().equals(template.collator())) {
            return;
        }
        var own = database.icuLocale();
        var other = template.icuLocale();
        String what;
        String message;
        if (!LibcLocales.collator(database.collate())
                .equals(LibcLocales.collator(template.collate()))) {
            what = "collation";
            message =
                    "new collation (%s) is incompatible with the collation of the template database (%s)"
                            .formatted(database.collate(), template.collate());
        } else if (own == null || other == null) {
            what = "locale provider";
            message =
                    "new locale provider (%s) does not match locale provider of the template database (%s)"
                            .formatted(
                                    own == null ? "libc" : "icu", other == null ? "libc" : "icu");
        } else {
            what = "ICU locale";
            message =
                    "new ICU locale (%s) is incompatible with the ICU locale of the template database (%s)"
                            .formatted(own, other);
        }
        throw SqlErrors.invalidParameter(message)
                .withHint(
                        "Use the same "
                                + what
                                + " as in the template database, or use template0 as template.");
    }

    /// Refuses other rules for case than those by which a template's objects were computed.
    static void checkCtype(String own, String ofTemplate) {
        if (LibcLocales.isAscii(own) != LibcLocales.isAscii(ofTemplate)
                || own.equals(BuiltinLocales.UNICODE_FAST)
                        != ofTemplate.equals(BuiltinLocales.UNICODE_FAST)
                || LibcLocales.ctype(own).hasDottedI()
                        != LibcLocales.ctype(ofTemplate).hasDottedI()) {
            throw SqlErrors.invalidParameter(
                            "new LC_CTYPE (%s) is incompatible with the LC_CTYPE of the template database (%s)"
                                    .formatted(own, ofTemplate))
                    .withHint(
                            "Use the same LC_CTYPE as in the template database, or use template0 as"
                                    + " template.");
        }
    }

    private boolean flag(String name, boolean otherwise) {
        return BooleanOption.isOn(name, text(name, String.valueOf(otherwise)));
    }

    private int connectionLimit(int otherwise) {
        int limit;
        try {
            limit = Integer.parseInt(text("connection_limit", String.valueOf(otherwise)));
        } catch (NumberFormatException _) {
            throw SqlErrors.syntax("connection_limit requires an integer value");
        }
        if (limit < -1) {
            throw SqlErrors.invalidParameter("invalid connection limit: " + limit);
        }
        return limit;
    }

    private void checkStorage() {
        var tablespace = text("tablespace", "pg_default");
        if (tablespace.equals("pg_global")) {
            throw SqlErrors.invalidParameter("pg_global cannot be used as default tablespace");
        }
        if (!tablespace.equals("pg_default")) {
            throw ObjectErrors.noTablespace(tablespace);
        }
        // Both strategies give the same database.
        var strategy = text("strategy", "wal_log");
        if (!strategy.matches("(?i)wal_log|file_copy")) {
            throw SqlErrors.invalidParameter(
                            "invalid create database strategy \"" + strategy + "\"")
                    .withHint("Valid strategies are \"wal_log\", and \"file_copy\".");
        }
        for (var name : List.of("location", "oid", "collation_version", "icu_rules")) {
            if (text(name) != null) {
                throw SqlException.unsupported(
                        "CREATE DATABASE … " + name.toUpperCase(Locale.ROOT));
            }
        }
    }

    private void checkEncoding() {
        var encoding = text("encoding", "UTF8");
        if (!encoding.replaceAll("[^\\p{Alnum}]", "").matches("(?i)utf8|unicode|6")) {
            throw SqlException.unsupported("the database encoding " + encoding)
                    .withHint("Use UTF8. Clients may still have another client_encoding.");
        }
    }
}
