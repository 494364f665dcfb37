package dev.mainstay.sql.ddl;

import dev.mainstay.sql.ast.Expression.AConst;
import dev.mainstay.sql.ast.SessionStmt.VariableSetStmt;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.setting.SettingList;
import java.util.ArrayList;

/// Resolves the name of the only database, and formats the values of stored settings.
final class DatabaseDdl {

    private DatabaseDdl() {}

    static int get(String name) {
        if (!name.equals(BuiltInObjects.DATABASE_NAME)) {
            throw new SqlException(
                    SqlState.INVALID_CATALOG_NAME, "database \"" + name + "\" does not exist");
        }
        return BuiltInObjects.DATABASE;
    }

    /// Refuses ALTER DATABASE … RENAME: as in PostgreSQL, a session cannot rename its own database,
    /// and there is no other.
    static void refuseRename(DdlStatement ddl, String old, String name) {
        var _ = get(old);
        ddl.permissions().checkDatabaseOwner();
        ddl.permissions().checkRenameDatabase();
        if (name.equals(old)) {
            throw new SqlException(
                    SqlState.DUPLICATE_DATABASE, "database \"" + name + "\" already exists");
        }
        throw new SqlException(
                SqlState.FEATURE_NOT_SUPPORTED, "current database cannot be renamed");
    }

    /// Returns the arguments of SET as one text.
    static String value(VariableSetStmt set) {
        var name = String.valueOf(set.name());
        if (SettingList.find(name) == null && name.indexOf('.') < 0) {
            throw new SqlException(
                    SqlState.UNDEFINED_OBJECT,
                    "unrecognized configuration parameter \"" + name + "\"");
        }
        var texts = new ArrayList<String>();
        for (var argument : set.args()) {
            if (!(argument instanceof AConst constant)) {
                throw DdlErrors.invalidParameter("invalid value for parameter \"" + name + "\"");
            }
            texts.add(constant.val().text());
        }
        var setting = SettingList.find(name);
        return setting == null ? String.join(", ", texts) : setting.join(texts);
    }
}
