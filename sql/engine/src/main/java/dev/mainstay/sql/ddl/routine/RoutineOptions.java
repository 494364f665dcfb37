package dev.mainstay.sql.ddl.routine;

import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.ast.SessionStmt.VariableSetStmt;
import dev.mainstay.sql.catalog.RoutineBuilder;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.StoredSettings;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.kind.ParallelSafety;
import dev.mainstay.sql.kind.RoutineKind;
import dev.mainstay.sql.kind.Volatility;
import dev.mainstay.sql.setting.SettingRules;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeMap;

/// The options of CREATE and ALTER FUNCTION.
final class RoutineOptions {

    /// The options that a procedure cannot have.
    private static final Set<String> OF_FUNCTIONS =
            Set.of(
                    "volatility",
                    "strict",
                    "leakproof",
                    "cost",
                    "rows",
                    "parallel",
                    "support",
                    "window");

    private final DdlStatement ddl;
    private final RoutineBuilder draft;

    RoutineOptions(DdlStatement ddl, RoutineBuilder draft) {
        this.ddl = ddl;
        this.draft = draft;
    }

    void set(List<DefElem> options) {
        var seen = new HashSet<String>();
        for (var option : options) {
            if (!option.defname().equals("set") && !seen.add(option.defname())) {
                throw StatementErrors.conflictingOptions().at(option.location() + 1);
            }
            if (draft.kind() == RoutineKind.PROCEDURE && OF_FUNCTIONS.contains(option.defname())) {
                throw SqlErrors.invalidFunction("invalid attribute in procedure definition")
                        .at(option.location() + 1);
            }
            set(option);
        }
        if (!draft.rows().isEmpty() && !draft.returnsSet()) {
            throw SqlErrors.invalidParameter(
                    "ROWS is not applicable when function does not return a set");
        }
    }

    private void set(DefElem option) {
        var text = String.valueOf(option.text());
        boolean isTrue = text.equals("true");
        switch (option.defname()) {
            case "as" -> draft.source(text);
            case "language" -> draft.language(text.toLowerCase(Locale.ROOT));
            case "volatility" -> draft.volatility(Volatility.of(text.charAt(0)));
            case "strict" -> draft.isStrict(isTrue);
            case "security" -> draft.isSecurityDefiner(isTrue);
            case "leakproof" -> {
                if (isTrue && !ddl.permissions().isSuperuser()) {
                    throw SqlErrors.denied("only superuser can define a leakproof function");
                }
                draft.isLeakproof(isTrue);
            }
            case "cost" -> draft.cost(positive("COST", text));
            case "rows" -> draft.rows(positive("ROWS", text));
            case "parallel" -> draft.parallel(parallel(text));
            case "set" -> {
                if (option.arg() instanceof VariableSetStmt setting) {
                    set(setting);
                }
            }
            case "window" -> throw SqlException.unsupported("a window function of your own");
            default ->
                    throw SqlException.unsupported(
                            option.defname().toUpperCase(Locale.ROOT) + " of a function");
        }
    }

    private static String positive(String option, String text) {
        if (text.startsWith("-") || text.matches("[0.]*")) {
            throw SqlErrors.invalidParameter(option + " must be positive");
        }
        return text;
    }

    private static ParallelSafety parallel(String text) {
        return switch (text) {
            case "safe", "unsafe", "restricted" -> ParallelSafety.of(text.charAt(0));
            default ->
                    throw SqlErrors.syntax(
                            "parameter \"parallel\" must be SAFE, RESTRICTED, or UNSAFE");
        };
    }

    private void set(VariableSetStmt setting) {
        var name = String.valueOf(setting.name());
        boolean isSuperuser = ddl.permissions().isSuperuser();
        if (!isSuperuser || !setting.args().isEmpty()) {
            SettingRules.checkSettable(name, isSuperuser);
        }
        var settings = new TreeMap<>(draft.settings());
        switch (setting.kind()) {
            case RESET_ALL -> settings.clear();
            case RESET, DEFAULT -> StoredSettings.remove(settings, name);
            case VALUE, CURRENT -> StoredSettings.put(settings, name, setting, ddl);
            case MULTI -> throw SqlException.unsupported("SET TRANSACTION of a function");
        }
        draft.settings(Collections.unmodifiableMap(settings));
    }
}
