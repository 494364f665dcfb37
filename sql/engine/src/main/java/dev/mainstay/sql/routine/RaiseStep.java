package dev.mainstay.sql.routine;

import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// RAISE: throws an error, or sends a notice to the client.
final class RaiseStep extends RoutineStep {

    private static final String EXCEPTION = "EXCEPTION";

    private final String level;
    private final @Nullable String condition;
    private final @Nullable String format;
    private final List<RoutineExpression> arguments;
    private final Map<String, RoutineExpression> options;

    /// @param options the items of USING by name, such as `hint`
    RaiseStep(
            String level,
            @Nullable String condition,
            @Nullable String format,
            List<RoutineExpression> arguments,
            Map<String, RoutineExpression> options,
            int line) {
        super(line);
        this.level = level.toUpperCase(Locale.ROOT);
        this.condition = condition;
        this.format = format;
        this.arguments = arguments;
        this.options = options;
    }

    @Override
    String title() {
        return "RAISE";
    }

    @Override
    ControlFlow run(Frame frame) {
        if (condition == null && format == null && options.isEmpty()) {
            throw frame.handled != null
                    ? frame.handled
                    : new SqlException(
                            SqlState.STACKED_DIAGNOSTICS_ACCESSED_WITHOUT_ACTIVE_HANDLER,
                            "RAISE without parameters cannot be used outside an exception handler");
        }
        var error = error(frame);
        if (level.equals(EXCEPTION)) {
            throw error;
        }
        var told = error.withWhere(frame.host.calls().context());
        frame.host.env().sendNotice(new Notice(Notice.Severity.valueOf(level), told));
        return ControlFlow.NEXT;
    }

    private SqlException error(Frame frame) {
        var code = condition == null ? null : ErrorConditions.code(condition);
        var given = option(frame, "errcode");
        if (given != null) {
            code = ErrorConditions.code(given);
            if (code == null) {
                ErrorConditions.check(given);
            }
        }
        var name = given == null ? condition : given;
        var message = format == null ? option(frame, "message") : message(frame, format);
        if (message == null) {
            message = name == null ? SqlState.RAISE_EXCEPTION.code() : name;
        }
        var state =
                code != null
                        ? ErrorConditions.state(code)
                        : switch (level) {
                            case EXCEPTION -> SqlState.RAISE_EXCEPTION;
                            case "WARNING" -> SqlState.WARNING;
                            default -> SqlState.SUCCESSFUL_COMPLETION;
                        };
        var error = new SqlException(state, message).asRaised();
        return (code == null ? error : error.withCode(code))
                .withDetail(option(frame, "detail"))
                .withHint(option(frame, "hint"))
                .about(
                        option(frame, "schema"),
                        option(frame, "table"),
                        option(frame, "column"),
                        option(frame, "datatype"),
                        option(frame, "constraint"));
    }

    private @Nullable String option(Frame frame, String name) {
        var formula = options.get(name);
        if (formula == null) {
            return null;
        }
        var value = formula.value(frame);
        if (value == null) {
            throw SqlErrors.nullNotAllowed("RAISE statement option cannot be null");
        }
        return frame.text(value, formula.type());
    }

    private String message(Frame frame, String pattern) {
        var message = new StringBuilder();
        int next = 0;
        for (int i = 0; i < pattern.length(); i++) {
            char c = pattern.charAt(i);
            if (c != '%') {
                message.append(c);
            } else if (pattern.startsWith("%%", i)) {
                message.append(c);
                i++;
            } else {
                var formula = arguments.get(next++);
                var value = formula.value(frame);
                message.append(value == null ? "<NULL>" : frame.text(value, formula.type()));
            }
        }
        return message.toString();
    }

    /// Returns the number of `%` placeholders in a format.
    static int countPlaceholders(String format) {
        int count = 0;
        for (int i = format.indexOf('%'); i >= 0; i = format.indexOf('%', i + 1)) {
            if (format.startsWith("%%", i)) {
                i++;
            } else {
                count++;
            }
        }
        return count;
    }
}
