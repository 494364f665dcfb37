package dev.mainstay.server.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A setting's value as the operator wrote it, with its two readings: what it [says][#text], and
/// what [plain HOCON][#hoconText] made of it in versions up to 0.3.
final class WrittenValue {

    /// Encloses each part of a value that [ConfigSyntax] has passed on as written.
    static final String MARK = "\0";

    /// Matches a string of `postgresql.conf`.
    static final String QUOTED = "'(?:[^'\\\\\\n]|\\\\.|'')*+'";

    static final String ANY_QUOTE = "['\"`‘’‚“”„]";

    private static final Pattern ESCAPE = Pattern.compile("(?s)''|\\\\([0-7]{1,3}|.)");

    private final Config config;
    private final String key;

    /// The parts with an odd index were marked.
    private final String[] parts;

    /// Whether the value is from `--set` or the environment, where only quotes are special.
    private final boolean isArgument;

    /// @throws ConfigException.WrongType if the value is a list or a block
    WrittenValue(Config config, String key) {
        this.config = config;
        this.key = key;
        parts = config.getString(key).split(MARK, -1);
        var origin = config.getValue(key).origin().description();
        isArgument = origin.equals("--set") || origin.contains("env variable");
    }

    /// Returns `name = value (file: line)`, for messages.
    static String describe(Config config, String key) {
        var value = config.getValue(key);
        var shown =
                value.unwrapped() instanceof String text && text.contains(MARK)
                        ? text.replace(MARK, "")
                        : value.render(ConfigRenderOptions.concise());
        return "%s = %s (%s)".formatted(key, shown, value.origin().description());
    }

    /// Returns whether [ConfigSyntax] has passed on a part of the value as written.
    boolean isMarked() {
        return parts.length > 1;
    }

    /// Returns whether the value is in single quotes.
    boolean isQuoted() {
        return String.join("", parts).matches(QUOTED) && (isArgument || isMarked());
    }

    /// Returns what the value says, and refuses a value that could say two things.
    String text() throws BadConfig {
        var text = new StringBuilder();
        for (int i = 0; i < parts.length; i++) {
            var part = parts[i];
            boolean isMarked = i % 2 == 1;
            if (!isMarked && !(isArgument && i == 0)) {
                text.append(part);
            } else if (part.matches(QUOTED + "|\"[^\"]*\"")) {
                text.append(unescape(part));
            } else if (part.matches(ANY_QUOTE + ".*")) {
                throw refusal("a string needs straight quotes at both ends, and '' for a quote");
            } else if (isMarked && part.matches(".*(#|//.*[\\h\"$]).*")) {
                throw refusal("put the value in quotes, or a blank before the comment");
            } else {
                text.append(part);
            }
        }
        return text.toString();
    }

    /// Returns the value as plain HOCON reads it, for which a single quote is a letter and `//`
    /// begins a comment. Null if HOCON refuses the value.
    @Nullable String hoconText() {
        var text = new StringBuilder();
        try {
            for (int i = 0; i < parts.length; i++) {
                text.append(
                        i % 2 == 0
                                ? parts[i]
                                : ConfigFactory.parseString("part = \"\"" + parts[i])
                                        .withFallback(config)
                                        .resolve()
                                        .getString("part"));
            }
        } catch (ConfigException _) {
            return null;
        }
        return text.toString();
    }

    BadConfig refusal(String cause) {
        return new BadConfig(this + ": " + cause);
    }

    /// Removes a string's quotes and escapes as PostgreSQL does. An octal escape is one byte.
    static String unescape(String quoted) {
        var bytes = quoted.substring(1, quoted.length() - 1).getBytes(UTF_8);
        var text =
                ESCAPE.matcher(new String(bytes, ISO_8859_1))
                        .replaceAll(escape -> Matcher.quoteReplacement(escaped(escape.group(1))));
        return new String(text.getBytes(ISO_8859_1), UTF_8);
    }

    private static String escaped(@Nullable String code) {
        if (code == null) {
            return "'";
        }
        if (code.matches("[0-7]+")) {
            return Character.toString(Integer.parseInt(code, 8) & 0xFF);
        }
        return code.matches("[bfnrt]") ? ("\\" + code).translateEscapes() : code;
    }

    @Override
    public String toString() {
        return describe(config, key);
    }
}
