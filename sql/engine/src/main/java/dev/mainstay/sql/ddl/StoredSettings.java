package dev.mainstay.sql.ddl;

import dev.mainstay.sql.ast.Expression.AConst;
import dev.mainstay.sql.ast.SessionStmt.VariableSetStmt;
import dev.mainstay.sql.catalog.RoleSettings;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.setting.SettingList;
import dev.mainstay.sql.setting.SettingRules;
import java.util.ArrayList;
import java.util.Map;

/// Checks and formats the values of the settings that are stored for roles, databases and
/// functions.
public final class StoredSettings {

    private StoredSettings() {}

    /// Checks the value of `SET name = value` or `SET name FROM CURRENT`, and stores it under
    /// `key`.
    public static void put(
            Map<String, String> values, String key, VariableSetStmt set, DdlStatement ddl) {
        var name = String.valueOf(set.name());
        var value = set.args().isEmpty() ? ddl.context.env().setting(name) : value(set);
        if (value == null) {
            throw ObjectErrors.noSetting(name);
        }
        SettingRules.check(name, value);
        values.keySet().removeIf(other -> !other.equals(key) && isSame(other, key));
        values.put(key, value);
    }

    public static void remove(Map<String, String> values, String key) {
        values.keySet().removeIf(other -> isSame(other, key));
    }

    /// A setting's name has no letter case, but the name of a member after it has.
    private static boolean isSame(String key, String other) {
        return key.indexOf(RoleSettings.ON_MEMBER) < 0
                ? key.equalsIgnoreCase(other)
                : key.equals(other);
    }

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
