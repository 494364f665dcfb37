package dev.mainstay.sql.ddl.database;

import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.ast.SessionStmt.VariableSetStmt;
import dev.mainstay.sql.catalog.PgDatabase;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.RoleSettings;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.StoredSettings;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.setting.ServerVersion;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.statemachine.Feature;
import java.util.ArrayList;
import java.util.List;

/// Chooses the stemmers of a database. Stored vectors and indexes hold stems, so the stemmers
/// follow `ha.postgres_version` only while the database has no relations.
public final class StemmerChoice {

    private final DdlStatement ddl;

    public StemmerChoice(DdlStatement ddl) {
        this.ddl = ddl;
    }

    void afterCreate(PgDatabase database, PgDatabase template) {
        if (!database.hasStems18()
                && differsFromVersion(database)
                && relations(template).isEmpty()) {
            followVersion(database);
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
        var relations = relations(database);
        if (relations.isEmpty()) {
            followVersion(database);
        } else if (relations.stream().anyMatch(StemmerChoice::hasVectors)) {
            ddl.notice(keeps(database, "it has tables"));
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
        if (isBoth || value.equals("18")) {
            ddl.context.transaction().store().require(Feature.STEMMERS_18);
        } else if (!value.equals("15")) {
            throw SqlErrors.invalidParameter(
                            "invalid value for parameter \"%s\": \"%s\""
                                    .formatted(PgDatabase.STEMMER_VERSION, value))
                    .withHint("Available values: 15, 18, both.");
        }
        if (!value.equals(database.stemmerVersion()) && !relations(database).isEmpty()) {
            ddl.warn(
                    SqlState.WARNING,
                    isBoth
                            ? "REINDEX the indexes that call to_tsquery or its relatives"
                            : "stored text search vectors keep their stems: recompute generated columns and the vectors that do not come from PostgreSQL %s, and REINDEX the indexes that call to_tsvector or to_tsquery"
                                    .formatted(value));
        }
        ddl.put(
                database.withHasStems18(isBoth ? database.hasStems18() : value.equals("18"))
                        .withFindsBothStems(isBoth)
                        .withAreStemsChosen(true));
    }

    private boolean differsFromVersion(PgDatabase database) {
        var version = RoleSettings.inDatabase(ddl.view(), database.oid(), ServerVersion.SETTING);
        return !database.areStemsChosen() && database.hasStems18() != "18".equals(version);
    }

    private void followVersion(PgDatabase database) {
        if (ddl.context.transaction().store().allows(Feature.STEMMERS_18)) {
            ddl.put(database.withHasStems18(!database.hasStems18()));
        } else {
            ddl.warn(SqlState.WARNING, keeps(database, "the upgrade is not finished"));
        }
    }

    private static String keeps(PgDatabase database, String reason) {
        return "database \"%s\" keeps %s = %s, because %s"
                .formatted(
                        database.name(),
                        PgDatabase.STEMMER_VERSION,
                        database.stemmerVersion(),
                        reason);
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

    private static boolean hasVectors(Relation table) {
        return table.columns().stream().anyMatch(column -> column.type() == Oids.TSVECTOR);
    }
}
