package dev.mainstay.sql.ddl.database;

import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.ast.SessionStmt.VariableSetStmt;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.PgDatabase;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.StoredStems;
import dev.mainstay.sql.catalog.VersionDefaults;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.StoredSettings;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.setting.ServerVersion;
import dev.mainstay.sql.table.rewrite.StorageTransfer;
import java.util.ArrayList;
import java.util.List;

/// Chooses the stemmers of a database. Stored vectors and indexes hold stems, so the stemmers
/// follow `ha.postgres_version` only while the database has no relations.
public final class StemmerChoice {

    private final DdlStatement ddl;
    private final VersionDefaults versions;

    public StemmerChoice(DdlStatement ddl) {
        this.ddl = ddl;
        versions = ddl.backend().versionDefaults();
    }

    void afterCreate(PgDatabase database, PgDatabase template) {
        if (!versions.hasStems18(database)
                && differsFromVersion(database)
                && relations(template).isEmpty()) {
            followVersion(database);
        }
    }

    /// Call it when ALTER SYSTEM has set or reset `ha.postgres_version`.
    public void afterClusterVersionChange() {
        if (versions.followVersion()) {
            ddl.view().databases().forEach(database -> afterVersionChange(database.oid()));
        }
    }

    /// Call it when the database's `ha.postgres_version` has been set or reset.
    public void afterVersionChange(int oid) {
        var database = requireNonNull(ddl.view().database(oid));
        if (!differsFromVersion(database)) {
            return;
        }
        if (relations(database).isEmpty()) {
            // Waits for DDL that is creating the first table.
            ddl.locks.lockExclusively(database);
        }
        if (relations(database).isEmpty()) {
            followVersion(database);
        }
    }

    /// Runs ALTER DATABASE … SET or RESET of `ha.stemmer_version`.
    public void set(int oid, VariableSetStmt set) {
        var database = requireNonNull(ddl.view().database(oid));
        if (set.args().isEmpty()) {
            ddl.put(database.withAreStemsChosen(false));
            afterVersionChange(oid);
            return;
        }
        var value = StoredSettings.value(set);
        boolean isBoth = value.equals("both");
        if (!isBoth && !value.equals("15") && !value.equals("18")) {
            throw SqlErrors.invalidParameter(
                            "invalid value for parameter \"%s\": \"%s\""
                                    .formatted(PgDatabase.STEMMER_VERSION, value))
                    .withHint("Available values: 15, 18, both.");
        }
        var changed =
                (isBoth ? database : versions.withStems18(database, value.equals("18")))
                        .withFindsBothStems(isBoth)
                        .withAreStemsChosen(true);
        if (!value.equals(versions.stemmerVersion(database))) {
            checkStoredRows(database, changed.hasOtherStems() != database.hasOtherStems());
        }
        ddl.put(changed);
    }

    /// Refuses other stemmers while a table has rows for which it has computed stems by itself. The
    /// vectors in plain columns are the user's, and may be the reason for the change.
    private void checkStoredRows(PgDatabase database, boolean changesVectors) {
        var catalog =
                database.oid() == ddl.view().databaseOid()
                        ? ddl.view()
                        : ddl.editor.newestCommitted(database.oid());
        var functions = changesVectors ? StoredStems.ALL_FUNCTIONS : StoredStems.QUERY_FUNCTIONS;
        for (var table : catalog.relations()) {
            if (StoredStems.areComputed(table, functions, catalog) && hasRows(table, catalog)) {
                throw SqlErrors.wrongState(
                                "cannot change %s, because \"%s\" has computed stems for its rows"
                                        .formatted(PgDatabase.STEMMER_VERSION, table.name()))
                        .withHint(
                                "Drop the indexes, generated columns and constraints that call text"
                                        + " search functions, and create them again afterwards.");
            }
        }
    }

    private boolean hasRows(Relation table, CatalogView catalog) {
        return InheritanceTree.leaves(catalog, table).stream()
                .anyMatch(leaf -> !StorageTransfer.isEmpty(leaf, ddl.context.transaction()));
    }

    private boolean differsFromVersion(PgDatabase database) {
        return !database.areStemsChosen()
                && versions.hasStems18(database)
                        != versions.is18(ddl.view(), database.oid(), ServerVersion.SETTING);
    }

    private void followVersion(PgDatabase database) {
        ddl.put(database.withHasOtherStems(!database.hasOtherStems()));
    }

    /// Returns the committed relations of a database, and those of the running transaction.
    private List<Relation> relations(PgDatabase database) {
        var objects = new ArrayList<>(ddl.editor.newestCommitted(database.oid()).ownObjects());
        if (database.oid() == ddl.view().databaseOid()) {
            objects.addAll(ddl.view().ownObjects());
        }
        return objects.stream()
                .filter(Relation.class::isInstance)
                .map(Relation.class::cast)
                .toList();
    }
}
