package dev.mainstay.sql.system;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.CatalogView.Role;
import dev.mainstay.sql.catalog.Collation;
import dev.mainstay.sql.catalog.Comment;
import dev.mainstay.sql.catalog.DefaultGrants;
import dev.mainstay.sql.catalog.PgDatabase;
import dev.mainstay.sql.catalog.RoleSettings;
import dev.mainstay.sql.catalog.StoredStems;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.kind.AclKind;
import dev.mainstay.sql.setting.ServerVersion;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// The relations about schemas, roles, databases, comments and role settings.
final class ObjectTables {

    private static final int UTF8 = 6;

    private ObjectTables() {}

    static void namespaces(SystemScan request) {
        var catalog = request.catalog();
        for (var namespace :
                pinned(request, catalog::namespace, catalog::namespace, catalog.namespaces())) {
            if (request.wants(1, namespace.oid()) && request.wants(2, namespace.name())) {
                var grants = catalog.grants(BuiltInObjects.CLASS_NAMESPACE, namespace.oid(), 0);
                request.add(
                        new SystemRowBuilder(4)
                                .oid(namespace.oid())
                                .text(namespace.name())
                                .oid(namespace.owner())
                                .value(AclItems.of(grants, catalog)));
            }
        }
    }

    /// Returns the object whose oid or name the scan pins in the first two columns, or else all.
    private static <T> Collection<T> pinned(
            SystemScan request,
            IntFunction<@Nullable T> byOid,
            Function<String, @Nullable T> byName,
            Collection<T> all) {
        var oid = request.oid(1);
        var name = request.pins().get(2) instanceof String text ? text : null;
        if (oid == null && name == null) {
            return all;
        }
        T found = oid != null ? byOid.apply(oid) : byName.apply(Objects.requireNonNull(name));
        return found == null ? List.of() : List.of(found);
    }

    static void roles(SystemScan request) {
        var catalog = request.catalog();
        for (Role role : pinned(request, catalog::role, catalog::role, catalog.roles())) {
            if (request.wants(1, role.oid()) && request.wants(2, role.name())) {
                request.add(
                        new SystemRowBuilder(12)
                                .oid(role.oid())
                                .text(role.name())
                                .flag(role.isSuperuser())
                                .flag(role.inherits())
                                .flag(role.createsRoles())
                                .flag(role.createsDatabases())
                                .flag(role.canLogin())
                                .flag(role.replicates())
                                .flag(role.bypassesRowSecurity())
                                .int4(role.connectionLimit())
                                .text(role.password())
                                .value(role.validUntil()));
            }
        }
    }

    static void databases(SystemScan request) {
        var catalog = request.catalog();
        for (var database : catalog.databases()) {
            var grants = catalog.grants(BuiltInObjects.CLASS_DATABASE, database.oid(), 0);
            boolean isIcu = database.icuLocale() != null;
            boolean isBuiltin = !isIcu && database.hasFullCase();
            request.add(
                    new SystemRowBuilder(16)
                            .oid(database.oid())
                            .text(database.name())
                            .oid(database.owner())
                            .int4(UTF8)
                            .letter(
                                    isIcu
                                            ? Collation.ICU
                                            : isBuiltin ? Collation.BUILTIN : Collation.LIBC)
                            .flag(database.isTemplate())
                            .flag(database.allowsConnections())
                            .int4(database.connectionLimit())
                            .oid(3)
                            .oid(1)
                            .oid(1663)
                            .text(database.collate())
                            .text(database.shownCtype(catalog))
                            .value(isBuiltin ? database.ctype() : database.icuLocale())
                            .value(database.collatorVersion())
                            .value(AclItems.of(grants, catalog)));
        }
    }

    static void tablespaces(SystemScan request) {
        request.add(
                new SystemRowBuilder(5)
                        .oid(1663)
                        .text("pg_default")
                        .oid(BuiltInObjects.SUPERUSER)
                        .nulls(2));
        request.add(
                new SystemRowBuilder(5)
                        .oid(1664)
                        .text("pg_global")
                        .oid(BuiltInObjects.SUPERUSER)
                        .nulls(2));
    }

    private static boolean isShared(Comment comment) {
        return comment.catalog() == BuiltInObjects.CLASS_ROLE
                || comment.catalog() == BuiltInObjects.CLASS_DATABASE;
    }

    static void descriptions(SystemScan request) {
        var pinned = request.oid(1);
        var catalog = request.catalog();
        for (var comment : pinned == null ? BuiltInComments.all() : BuiltInComments.of(pinned)) {
            if (catalog.object(comment.key()) == null) {
                description(request, comment);
            }
        }
        NotNullRows.comments(catalog, pinned).forEach(comment -> description(request, comment));
        for (var object :
                pinned == null
                        ? catalog.objects(CatalogPrefix.COMMENT)
                        : catalog.mentioning(pinned)) {
            if (object instanceof Comment comment && !isShared(comment)) {
                description(request, comment);
            }
        }
    }

    private static void description(SystemScan request, Comment comment) {
        if (request.wants(1, comment.object()) && request.wants(2, comment.catalog())) {
            request.add(
                    new SystemRowBuilder(4)
                            .oid(comment.object())
                            .oid(comment.catalog())
                            .int4(comment.column())
                            .text(comment.text()));
        }
    }

    static void sharedDescriptions(SystemScan request) {
        var pinned = request.oid(1);
        for (var object :
                pinned == null
                        ? request.catalog().objects(CatalogPrefix.COMMENT)
                        : request.catalog().mentioning(pinned)) {
            if (object instanceof Comment comment && isShared(comment)) {
                request.add(
                        new SystemRowBuilder(3)
                                .oid(comment.object())
                                .oid(comment.catalog())
                                .text(comment.text()));
            }
        }
    }

    static void settings(SystemScan request) {
        for (var settings : withStemmers(request.catalog(), request.env())) {
            if (settings.database() != RoleSettings.SYSTEM) {
                request.add(
                        new SystemRowBuilder(3)
                                .oid(settings.database())
                                .oid(settings.role())
                                .textArray(RelationTables.options(settings.values())));
            }
        }
    }

    /// Returns the stored settings, and the stemmers of each database whose reported version
    /// implies others. pg_dump also sees them if its database stores stems. So a dump that creates
    /// the database keeps its stemmers.
    private static List<RoleSettings> withStemmers(CatalogView catalog, Env env) {
        var versions = env.versionDefaults();
        var all = new LinkedHashMap<List<Integer>, RoleSettings>();
        for (var object : catalog.objects(CatalogPrefix.ROLE_SETTINGS)) {
            var settings = (RoleSettings) object;
            all.put(List.of(settings.database(), settings.role()), settings);
        }
        for (var database : catalog.databases()) {
            boolean reports18 = versions.is18(catalog, database.oid(), ServerVersion.SETTING);
            boolean isNeeded =
                    env.isDumping()
                            && database.oid() == catalog.databaseOid()
                            && catalog.relations().stream()
                                    .anyMatch(table -> StoredStems.areDumped(table, catalog));
            if (database.allowsConnections()
                    && (isNeeded
                            || database.findsBothStems()
                            || versions.hasStems18(database) != reports18)) {
                var key = List.of(database.oid(), 0);
                var known = all.get(key);
                var values =
                        new LinkedHashMap<String, String>(
                                known == null ? Map.of() : known.values());
                values.put(PgDatabase.STEMMER_VERSION, versions.stemmerVersion(database));
                all.put(key, new RoleSettings(database.oid(), 0, values));
            }
        }
        return List.copyOf(all.values());
    }

    static void defaultGrants(SystemScan request) {
        var catalog = request.catalog();
        for (var object : catalog.objects(CatalogPrefix.DEFAULT_GRANTS)) {
            if (object instanceof DefaultGrants grants) {
                int owner = grants.namespace() == 0 ? grants.role() : 0;
                var acl =
                        grants.kind() == AclKind.RELATION
                                ? AclItems.ofTable(grants.list(), owner, request.env(), catalog)
                                : AclItems.array(grants.list(), catalog);
                request.add(
                        new SystemRowBuilder(5)
                                .oid(grants.oid(catalog))
                                .oid(grants.role())
                                .oid(grants.namespace())
                                .letter(grants.letter())
                                .value(acl));
            }
        }
    }
}
