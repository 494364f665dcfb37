package dev.mainstay.sql.session.statement;

import dev.mainstay.sql.ast.SessionStmt.ExplainStmt;
import dev.mainstay.sql.ast.SessionStmt.VariableShowStmt;
import dev.mainstay.sql.setting.SettingList;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;
import java.util.List;

/// The result columns of EXPLAIN, SHOW and WAIT, which a client may ask for before they run.
public final class UtilityColumns {

    public static final List<ResultColumn> WAIT =
            List.of(new ResultColumn("status", Types.get(Oids.TEXT)));

    private UtilityColumns() {}

    public static List<ResultColumn> of(ExplainStmt statement) {
        var text = Types.get(Oids.TEXT);
        var type =
                switch (format(statement)) {
                    case "json" -> Types.get(Oids.JSON);
                    // The type xml has no codec, but its text and binary forms are those of a text.
                    case "xml" -> Types.get(Oids.XML).withCodec(text.codec());
                    default -> text;
                };
        return List.of(new ResultColumn("QUERY PLAN", type));
    }

    private static String format(ExplainStmt statement) {
        for (var option : statement.options().reversed()) {
            var value = option.text();
            if (option.defname().equals("format") && value != null) {
                return value;
            }
        }
        return "text";
    }

    public static List<ResultColumn> of(VariableShowStmt show) {
        var text = Types.get(Oids.TEXT);
        if (show.name().equals("all")) {
            return List.of(
                    new ResultColumn("name", text),
                    new ResultColumn("setting", text),
                    new ResultColumn("description", text));
        }
        var setting = SettingList.find(show.name());
        return List.of(new ResultColumn(setting == null ? show.name() : setting.name(), text));
    }
}
