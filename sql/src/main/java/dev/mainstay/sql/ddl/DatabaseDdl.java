package dev.mainstay.sql.ddl;

import dev.mainstay.sql.ast.Expression.AConst;
import dev.mainstay.sql.ast.SessionStmt.VariableSetStmt;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.setting.SettingList;
import java.util.ArrayList;

/// The one database that there is, by its name; and settings as it stores them.
final class DatabaseDdl {

    private DatabaseDdl() {}

    static int get(String name) {
        if (!name.equals(BuiltInObjects.DATABASE_NAME)) {
            throw new SqlException(
                    SqlState.INVALID_CATALOG_NAME, "database \"" + name + "\" does not exist");
        }
        return BuiltInObjects.DATABASE;
    }

    /// PostgreSQL renames no database from a session in it, and there is no other to be in.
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

    /// The value of SET as one text.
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
