package dev.mainstay.sql.session.command;

import dev.mainstay.sql.ast.Constant;
import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.Expression.AConst;
import dev.mainstay.sql.ast.Expression.TypeCast;
import dev.mainstay.sql.ast.SessionStmt.VariableSetStmt;
import dev.mainstay.sql.ast.SessionStmt.VariableShowStmt;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.session.RunningStatement;
import dev.mainstay.sql.session.SessionContext;
import dev.mainstay.sql.session.statement.CommandTag;
import dev.mainstay.sql.session.statement.UtilityColumns;
import dev.mainstay.sql.setting.Setting;
import dev.mainstay.sql.setting.SettingList;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Executes SET, RESET and SHOW.
final class SettingCommands {

    private final SessionContext context;

    SettingCommands(SessionContext context) {
        this.context = context;
    }

    RunningStatement show(VariableShowStmt show) {
        var rows = new ArrayList<@Nullable Object[]>();
        if (show.name().equals("all")) {
            for (var setting : context.backend.settings()) {
                rows.add(
                        new @Nullable Object[] {
                            setting.name(),
                            context.settings.show(setting.name()),
                            setting.description()
                        });
            }
        } else {
            var setting = SettingList.find(show.name());
            if (setting != null
                    && (setting.context() == Setting.Context.SIGHUP
                            || setting.name().equals("archive_mode"))) {
                // Another session may have changed the setting with ALTER SYSTEM.
                context.node.currentCatalog();
            }
            var value = context.settingHooks.show(show.name());
            if (value == null) {
                throw ObjectErrors.noSetting(show.name());
            }
            rows.add(new @Nullable Object[] {value});
        }
        return RunningStatement.of(UtilityColumns.of(show), rows.iterator(), "SHOW");
    }

    RunningStatement set(VariableSetStmt statement) {
        if (statement.isLocal()) {
            context.warnIfNotInBlock("SET LOCAL");
        }
        var name = String.valueOf(statement.name());
        boolean isLocal = statement.isLocal();
        context.env.noteAssignment();
        switch (statement.kind()) {
            case VALUE -> context.settings.set(name, texts(name, statement.args()), isLocal);
            case DEFAULT, RESET -> context.settings.set(name, (String) null, isLocal);
            case CURRENT -> context.settings.set(name, context.settings.value(name), isLocal);
            case RESET_ALL -> context.settings.resetAll();
            case MULTI -> setModes(name, statement);
        }
        return RunningStatement.done(CommandTag.of(statement));
    }

    private static List<String> texts(String name, List<Expression> arguments) {
        var texts = new ArrayList<String>();
        for (var argument : arguments) {
            texts.add(
                    switch (argument) {
                        case AConst constant -> constant.val().text();
                        case TypeCast(AConst(Constant value, _), _, _) ->
                                "INTERVAL '" + value.text() + "'";
                        default ->
                                throw SqlErrors.invalidParameter(
                                        "invalid value for parameter \"" + name + "\"");
                    });
        }
        return texts;
    }

    /// Executes SET TRANSACTION and SET SESSION CHARACTERISTICS.
    private void setModes(String name, VariableSetStmt statement) {
        boolean isSession = name.toUpperCase(Locale.ROOT).startsWith("SESSION");
        if (!isSession) {
            context.warnIfNotInBlock("SET TRANSACTION");
        }
        if (name.equals("TRANSACTION SNAPSHOT")) {
            context.modes.importSnapshot(texts(name, statement.args()).getFirst());
            return;
        }
        for (var option : statement.options()) {
            var value = option.text();
            context.settings.set(
                    isSession ? "default_" + option.defname() : option.defname(),
                    value == null ? "on" : value,
                    !isSession);
        }
    }
}
