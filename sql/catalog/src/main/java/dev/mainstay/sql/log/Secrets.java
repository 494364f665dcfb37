package dev.mainstay.sql.log;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.setting.LogLevel;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Keeps passwords out of the log, and the values of all settings but [HarmlessSettings].
///
/// The syntax tree cannot say where a password is: a mistyped statement has no tree, and dynamic
/// SQL can take its password from any string. So words in the text mark a statement as *sensitive*,
/// and a sensitive statement ends before its first string. Its error loses whatever may repeat the
/// hidden part.
public final class Secrets {

    private static final String CUT = " ...";

    /// What a secret follows in any text, also in a message or a parameter's value.
    private static final Pattern BEFORE_SECRET =
            Pattern.compile(
                    "(?i)password(?=\\s*+(?:e?'|u&'|\\$)"
                            // A comparison, an assignment or a key, also with a quoted name.
                            + "|[\")]?\\s*+(?:=|<>|!=|in\\s*+\\(|(?:to|i?like)\\s*+(?:e?'|\\$))"
                            // A member of a JSON object.
                            + "|\\\\?\"\\s*+:\\s*+\\\\?\")"
                            + "|://(?=[^/\\s@:]*+:[^\\s@]{0,500}+@)");

    private static final Pattern INVALID_VALUE =
            Pattern.compile("for parameter \"([^\"]*+)\":|argument for server process:");

    /// Functions that take a password or a key.
    private static final Pattern CRYPTO =
            Pattern.compile("(?i)(?:crypt(?:_iv|_bytea)?|hmac)\"?\\s*+\\(");

    private static final Pattern DDL = Pattern.compile("(?i)\\b(?:create|alter)\\b");
    private static final Pattern WRITE = Pattern.compile("(?i)\\b(?:insert|update|merge)\\b");
    private static final Pattern PASSWORD = Pattern.compile("(?i)\\bpassword\\b");
    private static final Pattern KEYWORD =
            Pattern.compile(
                    "(?i)\\b(?:password|connection(?!\\s++limit\\b)|identified\\s++by|options(?=\\s*+\\())\\b");
    private static final Pattern ROLE_DDL =
            Pattern.compile("(?i)\\b(?:create|alter)\\s++(?:role|user|group|subscription)\\b");
    private static final Pattern SETTINGS_DDL =
            Pattern.compile("(?i)\\balter\\s++(?:system|database)\\b");

    private static final Pattern STRING_START = Pattern.compile("'|\\$(?!\\d)");
    private static final Pattern STRING = Pattern.compile("'[^']*+'?");
    private static final Pattern QUOTED = Pattern.compile("\"([^\"]*+)\"?|'");

    private Secrets() {}

    /// Returns whether a statement may contain a password, or may get one as a parameter.
    public static boolean isSensitive(String text) {
        int role = find(ROLE_DDL, text, true);
        return has(BEFORE_SECRET, text)
                || HarmlessSettings.secretAfter(text) >= 0
                || has(CRYPTO, text)
                || (has(KEYWORD, text) && has(DDL, text))
                || (has(PASSWORD, text) && has(WRITE, text))
                || (role < text.length() && find(STRING_START, text, false) < role);
    }

    /// Returns the part of a valid statement that may be logged.
    public static String shown(String text) {
        return isSensitive(text) ? beforeStrings(text) : text;
    }

    /// Returns a statement up to its first string.
    public static String beforeStrings(String text) {
        return cut(text, visibleEnd(text, has(ROLE_DDL, text)));
    }

    /// Returns a text that is no statement, up to a password in a connection string or in SQL, or
    /// up to the value in a message about a setting.
    public static String shownValue(String text) {
        var invalid = INVALID_VALUE.matcher(text);
        int value =
                invalid.find()
                                && (invalid.group(1) == null
                                        || !HarmlessSettings.contains(invalid.group(1)))
                        ? invalid.end()
                        : text.length();
        return cut(text, Math.min(value, find(BEFORE_SECRET, text, true)));
    }

    /// Returns what the audit log may show of a setting's value.
    public static String shownSetting(String name, String value) {
        return HarmlessSettings.contains(name) ? value : "...";
    }

    /// Returns the plan of a sensitive statement without the contents of its strings.
    public static String withoutStrings(String plan) {
        return STRING.matcher(plan).replaceAll("'...'");
    }

    /// Returns the entry for an error or a notice.
    public static LogEntry entry(LogLevel level, SqlException error, @Nullable String statement) {
        var fields = error.fields();
        var message = String.valueOf(error.getMessage());
        boolean isMistyped = error.state() == SqlState.SYNTAX_ERROR;
        if (!error.hasSecret()
                && !mayQuoteSetting(error, statement)
                && !isSensitive(statement, isMistyped)
                && !isSensitive(fields.query(), isMistyped)
                && !isSensitive(fields.where(), isMistyped)) {
            var body =
                    error.reworded(shownValue(message))
                            .placedAt(fields.position(), fields.query())
                            .withDetail(shownField(fields.detail()))
                            .withHint(shownField(fields.hint()));
            var where = fields.where();
            return new LogEntry(
                    level, where == null ? body : body.withWhere(where), statement, List.of());
        }
        var text = statement == null ? "" : statement;
        int end = visibleEnd(text, isMistyped || has(ROLE_DDL, text));
        if (isMistyped
                && fields.query() == null
                && fields.position()
                        > Math.min(find(ROLE_DDL, text, true), find(SETTINGS_DDL, text, true))) {
            // The unexpected word may be a password without its quotes and its keyword.
            end = Math.min(end, fields.position() - 1);
        }
        var body = error.reworded(shownValue(shownMessage(error, text.substring(0, end))));
        return new LogEntry(level, body, statement == null ? null : cut(text, end), List.of());
    }

    /// Returns whether an error is about a bad value, which may have come from a secret setting.
    private static boolean mayQuoteSetting(SqlException error, @Nullable String statement) {
        return error.code().startsWith("22")
                && HarmlessSettings.readsSecret(statement + " " + error.fields().where());
    }

    private static @Nullable String shownField(@Nullable String text) {
        return text == null ? null : shownValue(text);
    }

    private static boolean isSensitive(@Nullable String text, boolean isMistyped) {
        return text != null
                && (isSensitive(text)
                        || (isMistyped
                                && (has(KEYWORD, text)
                                        || has(ROLE_DDL, text)
                                        || has(SETTINGS_DDL, text))));
    }

    /// Returns a message up to its first quotation that the visible statement does not contain.
    private static String shownMessage(SqlException error, String visible) {
        var message = String.valueOf(error.getMessage());
        var where = error.fields().where();
        if (error.hasChosenCode()
                || error.code().startsWith("P0")
                || (where != null && where.contains(" at RAISE"))) {
            return "the message is left out, because it may contain a password";
        }
        if (error.code().startsWith("23")) {
            // The message of a violated constraint has only names.
            return message;
        }
        var known = visible.toLowerCase(Locale.ROOT);
        var quoted = QUOTED.matcher(message);
        while (quoted.find()) {
            var name = quoted.group(1);
            if (name == null || name.isEmpty() || !known.contains(name.toLowerCase(Locale.ROOT))) {
                return cut(message, quoted.start());
            }
        }
        return message;
    }

    /// @param mayLackQuotes whether a password may follow its keyword as a plain word
    private static int visibleEnd(String text, boolean mayLackQuotes) {
        int end = find(STRING_START, text, false);
        // The value of a setting needs no quotes either.
        int value = HarmlessSettings.secretAfter(text);
        end = value < 0 ? end : Math.min(end, value);
        if (mayLackQuotes) {
            end =
                    Math.min(
                            end,
                            Math.min(find(KEYWORD, text, true), find(BEFORE_SECRET, text, true)));
        }
        return end;
    }

    private static String cut(String text, int end) {
        return end < text.length() ? text.substring(0, end).stripTrailing() + CUT : text;
    }

    private static boolean has(Pattern pattern, String text) {
        return pattern.matcher(text).find();
    }

    /// Returns the start or the end of the first match, or the text's length if there is none.
    private static int find(Pattern pattern, String text, boolean wantsEnd) {
        var matcher = pattern.matcher(text);
        return !matcher.find() ? text.length() : wantsEnd ? matcher.end() : matcher.start();
    }
}
