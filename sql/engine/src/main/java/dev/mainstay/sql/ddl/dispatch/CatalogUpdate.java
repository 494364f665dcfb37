package dev.mainstay.sql.ddl.dispatch;

import dev.mainstay.sql.access.ScramSecret;
import dev.mainstay.sql.catalog.CatalogView.Role;
import dev.mainstay.sql.catalog.Comment;
import dev.mainstay.sql.catalog.PgDatabase;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.ddl.DdlContext;
import dev.mainstay.sql.ddl.DdlRunner;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.error.ValueErrors;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.ValueIdentity;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Applies a superuser's UPDATE of a system catalog. The catalogs are computed from descriptors, so
/// only those columns can be written that scripts are known to write, and that DDL could set too.
public final class CatalogUpdate {
    private static final Map<String, Set<String>> WRITABLE =
            Map.of(
                    "pg_database", Set.of("datistemplate", "datallowconn", "datconnlimit"),
                    "pg_authid",
                            Set.of(
                                    "rolsuper",
                                    "rolinherit",
                                    "rolcreaterole",
                                    "rolcreatedb",
                                    "rolcanlogin",
                                    "rolreplication",
                                    "rolbypassrls",
                                    "rolconnlimit",
                                    "rolpassword"),
                    "pg_description", Set.of("objoid", "description"));

    /// One row, before and after the UPDATE.
    public record Change(@Nullable Object[] before, @Nullable Object[] after) {}

    private final DdlStatement ddl;
    private final Relation table;
    private final Change change;

    private CatalogUpdate(DdlStatement ddl, Relation table, Change change) {
        this.ddl = ddl;
        this.table = table;
        this.change = change;
    }

    /// Returns whether a row has changed. Throws 42501 if a column has that cannot be written.
    public static boolean check(Relation table, Change change) {
        var writable = WRITABLE.getOrDefault(table.name(), Set.of());
        boolean isChanged = false;
        for (var column : table.columns()) {
            int at = column.number() - 1;
            if (!ValueIdentity.isSame(change.before[at], change.after[at])) {
                if (!writable.contains(column.name())) {
                    throw refused(table);
                }
                isChanged = true;
            }
        }
        return isChanged;
    }

    private static SqlException refused(Relation table) {
        return ObjectErrors.isSystemCatalog(table.name())
                .withHint("Use the DDL statement that makes this change.");
    }

    /// Stores changes that have passed [#check].
    public static void run(Relation table, List<Change> changes, DdlContext context) {
        DdlRunner.run(
                context,
                ddl -> {
                    changes.forEach(change -> new CatalogUpdate(ddl, table, change).apply());
                    return -1;
                });
    }

    private void apply() {
        int oid = ((Long) Objects.requireNonNull(change.before[0])).intValue();
        switch (table.name()) {
            case "pg_database" -> database(existing(ddl.view().database(oid)));
            case "pg_authid" -> role(existing(ddl.view().role(oid)));
            default -> comment(oid);
        }
    }

    private static <T> T existing(@Nullable T object) {
        if (object == null) {
            throw SqlErrors.serializationFailure(
                    "could not serialize access due to concurrent delete");
        }
        return object;
    }

    /// Returns a column's new value if the UPDATE has changed it, and else the descriptor's, which
    /// may be newer than the row that was read.
    private <T> T value(String name, Class<T> type, T current) {
        var value = nullable(name, current);
        if (value == null) {
            throw ValueErrors.nullInColumn(name, table.name());
        }
        return type.cast(value);
    }

    private @Nullable Object nullable(String name, @Nullable Object current) {
        int at = Objects.requireNonNull(table.column(name)).number() - 1;
        return Objects.equals(change.before[at], change.after[at]) ? current : change.after[at];
    }

    private boolean flag(String name, boolean current) {
        return value(name, Boolean.class, current);
    }

    private int limit(String name, int current) {
        int limit = value(name, Integer.class, current);
        if (limit < -1) {
            throw SqlErrors.invalidParameter("invalid connection limit: " + limit);
        }
        return limit;
    }

    private void database(PgDatabase old) {
        ddl.put(
                old.withAccess(
                        flag("datistemplate", old.isTemplate()),
                        flag("datallowconn", old.allowsConnections()),
                        limit("datconnlimit", old.connectionLimit())));
        audit(old.name());
    }

    private void role(Role old) {
        var password = (String) nullable("rolpassword", old.password());
        if (Integer.compareUnsigned(old.oid(), Oids.FIRST_USER_OID) < 0
                || (password != null && !password.startsWith(ScramSecret.PREFIX))) {
            throw refused(table);
        }
        ddl.put(
                new Role(
                        old.oid(),
                        old.name(),
                        flag("rolsuper", old.isSuperuser()),
                        flag("rolcanlogin", old.canLogin()),
                        flag("rolinherit", old.inherits()),
                        flag("rolcreaterole", old.createsRoles()),
                        flag("rolcreatedb", old.createsDatabases()),
                        flag("rolreplication", old.replicates()),
                        flag("rolbypassrls", old.bypassesRowSecurity()),
                        limit("rolconnlimit", old.connectionLimit()),
                        password,
                        old.validUntil()));
        audit(old.name());
    }

    private void audit(String name) {
        ddl.context.env().session().auditLog().record("UPDATE " + table.name(), name);
    }

    private void comment(int oid) {
        int catalog = ((Long) Objects.requireNonNull(change.before[1])).intValue();
        int column = (Integer) Objects.requireNonNull(change.before[2]);
        var text = ddl.view().comment(catalog, oid, column);
        if (text == null) {
            throw refused(table);
        }
        ddl.drop(new Comment(catalog, oid, column, text));
        int moved = value("objoid", Long.class, Integer.toUnsignedLong(oid)).intValue();
        if (ddl.view().comment(catalog, moved, column) != null) {
            throw new SqlException(
                    SqlState.UNIQUE_VIOLATION,
                    "duplicate key value violates unique constraint"
                            + " \"pg_description_o_c_o_index\"");
        }
        ddl.put(new Comment(catalog, moved, column, value("description", String.class, text)));
    }
}
