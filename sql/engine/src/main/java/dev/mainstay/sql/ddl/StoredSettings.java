package dev.mainstay.sql.ddl;

import dev.mainstay.sql.ast.Expression.AConst;
import dev.mainstay.sql.ast.SessionStmt.VariableSetStmt;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.setting.SettingList;
import java.util.ArrayList;

/// Formats the values of the settings that are stored for roles, databases and functions.
public final class StoredSettings {

    private StoredSettings() {}

    /// Returns the arguments of SET as one text.
    public static String value(VariableSetStmt set) {
        var name = String.valueOf(set.name());
        if (SettingList.find(name) == null && name.indexOf('.') < 0) {
            throw ObjectErrors.noSetting(name);
        }
        var texts = new ArrayList<String>();
        for (var argument : set.args()) {
            if (!(argument instanceof AConst constant)) {
                throw SqlErrors.invalidParameter("invalid value for parameter \"" + name + "\"");
            }
            texts.add(constant.val().text());
        }
        var setting = SettingList.find(name);
        return setting == null ? String.join(", ", texts) : setting.join(texts);
    }
}
