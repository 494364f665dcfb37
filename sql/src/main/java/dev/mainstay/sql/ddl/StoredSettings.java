package dev.mainstay.sql.ddl;

import dev.mainstay.sql.ast.Expression.AConst;
import dev.mainstay.sql.ast.SessionStmt.VariableSetStmt;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.setting.SettingList;
import java.util.ArrayList;

/// Formats the values of the settings that are stored for roles, databases and functions.
public final class StoredSettings {

    private StoredSettings() {}

    /// Returns the arguments of SET as one text.
    public static String value(VariableSetStmt set) {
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
