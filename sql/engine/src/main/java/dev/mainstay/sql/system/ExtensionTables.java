package dev.mainstay.sql.system;

import dev.mainstay.sql.access.BuiltInFunctionGrants;
import dev.mainstay.sql.access.RolePrivileges;
import dev.mainstay.sql.access.SystemRelationGrants;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Extension;
import dev.mainstay.sql.catalog.ExtensionMembers;
import dev.mainstay.sql.catalog.ExtensionMembership;
import dev.mainstay.sql.catalog.Grants;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Shape18;
import dev.mainstay.sql.extension.ExtensionFiles;
import dev.mainstay.sql.extension.ExtensionFolders;
import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.function.Extensions;
import dev.mainstay.sql.function.ProcedureCatalog;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The relations about extensions, and `pg_proc` with the functions of installed extensions.
final class ExtensionTables {

    private static final List<Integer> OWN_FUNCTIONS =
            BuiltInProcedures.all().stream()
                    .filter(function -> function.namespace() == BuiltInObjects.HA)
                    .map(function -> function.oid())
                    .toList();

    private ExtensionTables() {}

    /// Adds the `pg_depend` rows of the objects that belong to the extension `mainstay`.
    static void dependencies(SystemScan request) {
        if (!request.wants(5, Extensions.OWN.oid())) {
            return;
        }
        dependency(request, BuiltInObjects.CLASS_NAMESPACE, BuiltInObjects.HA);
        for (var relation :
                request.oid(2) == null
                        ? request.catalog().relationsIn(BuiltInObjects.HA)
                        : request.relationsWith(2)) {
            if (relation.namespace() == BuiltInObjects.HA) {
                dependency(request, BuiltInObjects.CLASS_RELATION, relation.oid());
            }
        }
        OWN_FUNCTIONS.forEach(oid -> dependency(request, BuiltInObjects.CLASS_PROCEDURE, oid));
    }

    private static void dependency(SystemScan request, int catalog, int object) {
        if (request.wants(2, object)) {
            request.add(
                    new SystemRowBuilder(7)
                            .oid(catalog)
                            .oid(object)
                            .int4(0)
                            .oid(BuiltInObjects.CLASS_EXTENSION)
                            .oid(Extensions.OWN.oid())
                            .int4(0)
                            .letter('e'));
        }
    }

    /// Produces `pg_init_privs`: the initial privileges of built-in objects, which dumps need not
    /// grant.
    static void initialPrivileges(SystemScan request) {
        for (var object : BuiltInObjects.privileges()) {
            var acl = AclItems.of(object, request.catalog());
            initialPrivileges(request, object.object(), object.catalog(), 'i', acl);
        }
        BuiltInFunctionGrants.initial()
                .forEach((function, acl) -> {
                    if (ProcedureCatalog.get(request.catalog(), function).namespace() != 0) {
                        initialPrivileges(
                                request,
                                function,
                                BuiltInObjects.CLASS_PROCEDURE,
                                ExtensionMembers.find(function) == null ? 'i' : 'e',
                                AclItems.array(acl, request.catalog()));
                    }
                });
        for (var extension : Extension.all(request.catalog())) {
            ExtensionMembership.of(request.catalog(), extension.oid()).stream()
                    .filter(one -> request.wants(1, one.member().object()))
                    .flatMap(one -> one.initialGrants().stream())
                    .forEach(acl -> initialPrivileges(request, acl));
        }
        for (var relation : request.relationsWith(1)) {
            if (CatalogKeys.isBuiltIn(relation.oid())) {
                initialPrivileges(request, Shape18.seen(relation, request.catalog()));
            }
        }
    }

    private static void initialPrivileges(SystemScan request, Relation relation) {
        for (int column = 0; column <= relation.columns().size(); column++) {
            var target = RolePrivileges.table(relation, column);
            var acl = SystemRelationGrants.initial(target, request.catalog());
            if (!acl.isEmpty() && request.wants(1, target.object())) {
                request.add(
                        new SystemRowBuilder(5)
                                .oid(target.object())
                                .oid(target.catalog())
                                .int4(column)
                                .letter('i')
                                .value(
                                        column == 0
                                                ? AclItems.ofRelation(acl, relation, request)
                                                : AclItems.array(acl, request.catalog())));
            }
        }
    }

    /// Adds what a script has granted, except to or by roles that were dropped since.
    private static void initialPrivileges(SystemScan request, Grants acl) {
        var catalog = request.catalog();
        var grants =
                acl.list().stream()
                        .filter(grant ->
                                grant.grantee() == 0 || catalog.role(grant.grantee()) != null)
                        .filter(grant -> catalog.role(grant.grantor()) != null)
                        .toList();
        var table =
                acl.catalog() == BuiltInObjects.CLASS_RELATION
                        ? catalog.relation(acl.object())
                        : null;
        request.add(
                new SystemRowBuilder(5)
                        .oid(acl.object())
                        .oid(acl.catalog())
                        .int4(acl.column())
                        .letter('e')
                        .value(
                                table == null || acl.column() != 0
                                        ? AclItems.array(grants, catalog)
                                        : AclItems.ofRelation(grants, table, request)));
    }

    private static void initialPrivileges(
            SystemScan request, int object, int catalog, char origin, @Nullable PgArray list) {
        if (request.wants(1, object)) {
            request.add(
                    new SystemRowBuilder(5)
                            .oid(object)
                            .oid(catalog)
                            .int4(0)
                            .letter(origin)
                            .value(list));
        }
    }

    static void installed(SystemScan request) {
        Extensions.installed(request.catalog()).forEach(extension -> installed(request, extension));
    }

    private static void installed(SystemScan request, Extension extension) {
        var tables =
                extension.configTables().stream()
                        .filter(table -> request.catalog().relation(table.oid()) != null)
                        .toList();
        request.add(
                new SystemRowBuilder(8)
                        .oid(extension.oid())
                        .text(extension.name())
                        .oid(extension.owner())
                        .oid(extension.namespace())
                        .flag(Extensions.isRelocatable(extension))
                        .text(
                                Extensions.shownVersion(
                                        extension.oid(), extension.version(), request.catalog()))
                        .value(
                                tables.isEmpty()
                                        ? null
                                        : SystemRowBuilder.array(
                                                Oids.OID,
                                                tables,
                                                table -> Integer.toUnsignedLong(table.oid())))
                        .value(
                                tables.isEmpty()
                                        ? null
                                        : SystemRowBuilder.array(
                                                Oids.TEXT,
                                                tables,
                                                Extension.ConfigTable::condition)));
    }

    private static boolean isInstalled(SystemScan request, Extensions.Available available) {
        return Extensions.installed(request.catalog()).stream()
                .anyMatch(extension -> extension.oid() == available.oid());
    }

    static void available(SystemScan request) {
        for (var extension : Extensions.all()) {
            request.add(
                    new SystemRowBuilder(4)
                            .text(extension.name())
                            .text(
                                    Extensions.shownVersion(
                                            extension.oid(),
                                            extension.version(),
                                            request.catalog()))
                            .text(
                                    isInstalled(request, extension)
                                            ? Extensions.shownVersion(
                                                    extension.oid(),
                                                    extension.version(),
                                                    request.catalog())
                                            : null)
                            .text(extension.comment()));
        }
        for (var files : inFolders(request)) {
            var installed = Extensions.find(request.catalog(), files.name());
            request.add(
                    new SystemRowBuilder(4)
                            .text(files.name())
                            .text(files.control().defaultVersion())
                            .text(installed == null ? null : installed.version())
                            .text(files.control().comment()));
        }
    }

    private static List<ExtensionFiles> inFolders(SystemScan request) {
        var folders = new ExtensionFolders(request.env().engine().cluster());
        return folders.names().stream()
                .filter(name -> request.wants(1, name) && !Extensions.isBuiltIn(name))
                .map(folders::get)
                .toList();
    }

    /// `pg_available_extension_versions`: each built-in extension has one version.
    static void versions(SystemScan request) {
        for (var extension : Extensions.all()) {
            request.add(
                    new SystemRowBuilder(9)
                            .text(extension.name())
                            .text(
                                    Extensions.shownVersion(
                                            extension.oid(),
                                            extension.version(),
                                            request.catalog()))
                            .flag(isInstalled(request, extension))
                            .flag(true)
                            .flag(extension.isTrusted())
                            .flag(extension.oid() >= Extension.FIRST_OID)
                            .nulls(2)
                            .text(extension.comment()));
        }
        for (var files : inFolders(request)) {
            files.versions().all().forEach(version -> version(request, files, version));
        }
    }

    /// Adds a version if it can be installed. Its schema and comment are those of the installation
    /// script.
    private static void version(SystemScan request, ExtensionFiles files, String version) {
        var path = files.versions().installPath(version);
        if (path == null) {
            return;
        }
        var first = files.control(path.getFirst());
        var control = files.control(version);
        var installed = Extensions.find(request.catalog(), files.name());
        request.add(
                new SystemRowBuilder(9)
                        .text(files.name())
                        .text(version)
                        .flag(installed != null && installed.version().equals(version))
                        .flag(control.needsSuperuser())
                        .flag(control.isTrusted())
                        .flag(control.isRelocatable())
                        .text(first.schema())
                        .value(
                                control.requires().isEmpty()
                                        ? null
                                        : SystemRowBuilder.array(
                                                Oids.NAME, control.requires(), name -> name))
                        .text(first.comment()));
    }

    /// `pg_proc`: the built-in functions, those of installed extensions, and the user-defined ones.
    static final class Procedures implements SystemScan.Table {

        private static final Map<String, Object> OWNER = Map.of("proowner", SeedRows.OWNER);

        private final SeedRows builtIn = new SeedRows("pg_proc", "pg_proc", OWNER);

        @Override
        public void read(SystemScan request) {
            builtIn.read(
                    request.withRows(
                            row -> request.rows().accept(withAcl(row, request.catalog()))));
            RoutineRows.read(request);
        }

        private static @Nullable Object[] withAcl(@Nullable Object[] row, CatalogView catalog) {
            var grants =
                    row[0] instanceof Long oid
                            ? BuiltInFunctionGrants.current(oid.intValue(), catalog)
                            : null;
            if (grants == null) {
                return row;
            }
            @Nullable Object[] changed = row.clone();
            changed[row.length - 1] = AclItems.array(grants, catalog);
            return changed;
        }
    }
}
