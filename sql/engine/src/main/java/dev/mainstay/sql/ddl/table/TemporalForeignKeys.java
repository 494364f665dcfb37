package dev.mainstay.sql.ddl.table;

import dev.mainstay.sql.ast.TableElement.ForeignKey;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.kind.ForeignKeyAction;

/// The rules for PERIOD in the definition of a foreign key.
final class TemporalForeignKeys {

    private TemporalForeignKeys() {}

    /// Refuses PERIOD on only one side of a key.
    static void checkSides(ForeignKey key, boolean parentHasPeriod) {
        if (key.fkWithPeriod() != parentHasPeriod) {
            throw invalid(
                    parentHasPeriod
                            ? "uses PERIOD on the referenced table but not the referencing table"
                            : "uses PERIOD on the referencing table but not the referenced table");
        }
    }

    /// Checks a key, with or without PERIOD, against the index that it refers to.
    static void check(ForeignKey key, Index index) {
        if (!key.fkWithPeriod()) {
            checkSides(key, index.isTemporal() && key.pkAttrs().isEmpty());
            if (index.isTemporal()) {
                throw invalid(
                        "must use PERIOD when referencing a primary key using WITHOUT OVERLAPS");
            }
            return;
        }
        checkAction("ON UPDATE", key.updAction());
        checkAction("ON DELETE", key.delAction());
        if (!index.isTemporal()) {
            throw SqlErrors.undefinedObject(
                    "could not identify an overlaps operator for foreign key");
        }
    }

    private static void checkAction(String when, ForeignKeyAction action) {
        if (action != ForeignKeyAction.NO_ACTION) {
            throw SqlErrors.notSupported(
                    "unsupported " + when + " action for foreign key constraint using PERIOD");
        }
    }

    private static SqlException invalid(String problem) {
        return new SqlException(SqlState.INVALID_FOREIGN_KEY, "foreign key " + problem);
    }
}
