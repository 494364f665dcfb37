package dev.mainstay.sql.ddl;

import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.catalog.PgDatabase;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Reads and checks the options of CREATE DATABASE and ALTER DATABASE.
final class DatabaseOptions {

    static final Set<String> OF_ALTER =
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
                    "collation_version",
                    "strategy",
                    "location",
                    "oid");

    private static final String ORDERED_BY_CODE_POINTS = "C|POSIX|C\\.(?i:utf-?8)";

    private final Map<String, DefElem> options = new HashMap<>();

    DatabaseOptions(List<DefElem> written, Set<String> known) {
        for (var option : written) {
            if (!known.contains(option.defname())) {
                throw DdlErrors.syntax("option \"" + option.defname() + "\" not recognized")
                        .at(option.location() + 1);
            }
            if (options.put(option.defname(), option) != null) {
                throw DdlErrors.syntax("conflicting or redundant options")
                        .at(option.location() + 1);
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
    PgDatabase applyTo(PgDatabase database) {
        var collate = text("lc_collate", text("locale", database.collate()));
        var ctype = text("lc_ctype", text("locale", database.ctype()));
        if (!collate.matches(ORDERED_BY_CODE_POINTS)) {
            throw SqlException.unsupported("the locale \"" + collate + "\"")
                    .withHint("Text sorts by code points. Use the locale C or C.UTF-8.");
        }
        if (!ctype.matches(ORDERED_BY_CODE_POINTS + "|[a-z]{2,3}_[A-Z]{2}\\.(?i:utf-?8)")) {
            throw new SqlException(
                    SqlState.WRONG_OBJECT_TYPE, "invalid locale name: \"" + ctype + "\"");
        }
        return new PgDatabase(
                database.oid(),
                database.name(),
                database.owner(),
                flag("is_template", database.isTemplate()),
                flag("allow_connections", database.allowsConnections()),
                connectionLimit(database.connectionLimit()),
                collate,
                ctype);
    }

    private boolean flag(String name, boolean otherwise) {
        return switch (text(name, String.valueOf(otherwise)).toLowerCase(Locale.ROOT)) {
            case "true", "on", "1" -> true;
            case "false", "off", "0" -> false;
            default -> throw DdlErrors.syntax(name + " requires a Boolean value");
        };
    }

    private int connectionLimit(int otherwise) {
        int limit;
        try {
            limit = Integer.parseInt(text("connection_limit", String.valueOf(otherwise)));
        } catch (NumberFormatException _) {
            throw DdlErrors.syntax("connection_limit requires an integer value");
        }
        if (limit < -1) {
            throw DdlErrors.invalidParameter("invalid connection limit: " + limit);
        }
        return limit;
    }

    private void checkStorage() {
        var tablespace = text("tablespace", "pg_default");
        if (tablespace.equals("pg_global")) {
            throw DdlErrors.invalidParameter("pg_global cannot be used as default tablespace");
        }
        if (!tablespace.equals("pg_default")) {
            throw new SqlException(
                    SqlState.UNDEFINED_OBJECT, "tablespace \"" + tablespace + "\" does not exist");
        }
        // Both strategies give the same database.
        var strategy = text("strategy", "wal_log");
        if (!strategy.matches("(?i)wal_log|file_copy")) {
            throw DdlErrors.invalidParameter(
                            "invalid create database strategy \"" + strategy + "\"")
                    .withHint("Valid strategies are \"wal_log\", and \"file_copy\".");
        }
        for (var name : List.of("location", "oid", "icu_locale", "collation_version")) {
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
        var provider = text("locale_provider", "libc");
        if (provider.equalsIgnoreCase("icu")) {
            throw SqlException.unsupported("the locale provider icu");
        }
        if (!provider.equalsIgnoreCase("libc")) {
            throw new SqlException(
                    SqlState.INVALID_OBJECT_DEFINITION,
                    "unrecognized locale provider: " + provider);
        }
    }
}
