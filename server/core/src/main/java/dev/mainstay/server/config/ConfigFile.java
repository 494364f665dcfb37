package dev.mainstay.server.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The grammar of `node.conf`, which is that of `postgresql.conf`: `name = value # comment`.
///
/// It adds strings in double quotes, lists, `${NAME}`, and blocks such as `node { name = n0 }`,
/// which the local clusters of releases up to 0.5 have. Those releases also read HOCON, so a line
/// that HOCON would read in another way is refused.
public final class ConfigFile {

    private static final int DEPTH_MAX = 10;

    private static final String SINGLE_QUOTED = "'(?:[^'\\\\]|\\\\.|'')*+'";
    private static final String STRING =
            SINGLE_QUOTED + "|\"(?:[^\"\\\\]|\\\\[\"\\\\/bfnrt]|\\\\u\\p{XDigit}{4})*+\"";
    private static final String QUOTE = "['\"`‘’‚“”„]";
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{([\\w.-]+)}");

    /// Unquoted text without blanks. It cannot begin, end or touch a comment of either grammar.
    private static final String WORD =
            "(?!%s|=|//|[^\\h]*//[^\\h]*+\\h++[^#}])(?:[^\\h\"#$\\\\,{}\\[\\]]|%s)++(?!#)"
                    .formatted(QUOTE, VARIABLE);

    private static final Pattern ITEM = Pattern.compile(STRING + "|" + WORD);
    private static final String LIST = "\\[\\h*+(?:(?:%s)\\h*+(?:,\\h*+|(?=])))*+]".formatted(ITEM);
    private static final String NAME = "(?<name>[\\w.]++|\"\\w++\")";

    /// Matches one step through a line. After the first word, `=` would belong to a second setting.
    private static final Pattern STATEMENT =
            Pattern.compile(
                    ("\\h*+(?:(?<end>#.*|$)|(?<close>})|%s(?:\\h*+\\{|(?:\\h*+=\\h*+|\\h++(?![:+]))"
                         + "(?<value>%s|%s|%4$s(?:\\h++(?![^\\h]*=)%4$s)*+)\\h*+(?=$|[#}])))")
                            .formatted(NAME, STRING, LIST, WORD),
                    Pattern.DOTALL);

    private static final Pattern ESCAPE = Pattern.compile("(?s)''|\\\\([0-7]{1,3}|.)");

    /// What to write instead of a malformed line. The first pattern that the line contains counts.
    private static final List<Map.Entry<String, String>> ADVICE =
            List.of(
                    Map.entry(
                            "(?i)^include(_if_exists)?\\b",
                            "write include 'FILE' or include_if_exists 'FILE', with the file's"
                                    + " whole name"),
                    Map.entry(
                            "(?<!:)//",
                            "begin a comment with #, and put a value with // in quotes"),
                    Map.entry("^[\\w.\"]+\\h*(:|\\+=)", "write name = value"),
                    Map.entry("^[\\w.]+\\h*=?\\h*(#|$)", "the value is missing from this line"),
                    Map.entry("^[\\w.]+\\h*=?\\h*\\[", "write a list on one line, as [a, b]"),
                    Map.entry("\\$", "write a variable as ${NAME}, in a value without quotes"),
                    Map.entry(
                            "^[^#]*" + QUOTE,
                            "a string needs straight quotes at both ends, '' for a quote, and"
                                    + " \\\\ for a backslash"),
                    Map.entry("[^\\h]#", "put the value in quotes, or a blank before the comment"),
                    Map.entry(
                            "",
                            "write one name = value on each line, and put a value with \\, a comma"
                                    + " or brackets in quotes"));

    /// The line that sets a setting last.
    ///
    /// @param written the value with its quotes
    /// @param origin the file and the line, for messages
    record Assignment(String name, String written, String origin, boolean isIncluded) {

        boolean isList() {
            return written.startsWith("[");
        }

        BadConfig refusal(String cause) {
            return new BadConfig("%s = %s (%s): %s".formatted(name, written, origin, cause));
        }
    }

    private final Map<String, Assignment> assignments = new LinkedHashMap<>();
    private final Set<String> malformed = new LinkedHashSet<>();

    private ConfigFile() {}

    /// Reads a file and the files that it includes.
    static ConfigFile read(Path file) {
        var config = new ConfigFile();
        config.readFile(file, "", 0);
        return config;
    }

    /// Takes values as they are: a quote in one is a letter.
    static ConfigFile of(Map<String, ?> values, String origin) {
        var config = new ConfigFile();
        values.forEach((name, value) ->
                config.assignments.put(name, new Assignment(name, quote(value), origin, false)));
        return config;
    }

    /// Returns the text of a file with these settings.
    public static String format(Map<String, ?> values) {
        return values.entrySet().stream()
                .map(value -> value.getKey() + " = " + quote(value.getValue()) + "\n")
                .collect(Collectors.joining());
    }

    Collection<Assignment> assignments() {
        return assignments.values();
    }

    /// Returns a message for each malformed line and each unreadable file.
    Collection<String> malformed() {
        return malformed;
    }

    /// @param includedAt where an `include` names the file, for messages
    private void readFile(Path file, String includedAt, int depth) {
        List<String> lines;
        try {
            lines = TextFile.read(file).lines().toList();
        } catch (IOException e) {
            malformed.add("cannot read %s%s: %s".formatted(file, includedAt, TextFile.reason(e)));
            return;
        }
        var blocks = new ArrayList<String>();
        for (int i = 0; i < lines.size(); i++) {
            var origin = file + ": " + (i + 1);
            if (!readLine(lines.get(i), blocks, file, origin, depth)) {
                var line = lines.get(i).strip();
                malformed.add("%s (%s): %s".formatted(line, origin, advice(line)));
            }
        }
        if (!blocks.isEmpty()) {
            malformed.add("%s: the block %s lacks its }".formatted(file, blocks.getLast()));
        }
    }

    /// Returns false if the line is malformed.
    ///
    /// @param blocks the names of the open blocks, which this line may change
    private boolean readLine(
            String line, List<String> blocks, Path file, String origin, int depth) {
        var statement = STATEMENT.matcher(line);
        for (; statement.lookingAt(); statement.region(statement.end(), line.length())) {
            if (statement.group("end") != null) {
                return true;
            }
            if (statement.group("close") != null) {
                if (blocks.isEmpty()) {
                    return false;
                }
                blocks.removeLast();
                continue;
            }
            var word = statement.group("name").replace("\"", "").toLowerCase(Locale.ROOT);
            var name = blocks.isEmpty() ? word : blocks.getLast() + "." + word;
            var written = statement.group("value");
            if (written == null) {
                blocks.add(name);
            } else if (!name.matches("include(_if_exists)?")) {
                assignments.put(name, new Assignment(name, written, origin, depth > 0));
            } else if (!written.matches(SINGLE_QUOTED) || unquote(written).contains("\0")) {
                return false;
            } else if (depth == DEPTH_MAX) {
                malformed.add(origin + ": the file includes itself");
            } else {
                var other = file.resolveSibling(unquote(written));
                if (name.equals("include") || !Files.notExists(other)) {
                    readFile(other, " (" + origin + ")", depth + 1);
                }
            }
        }
        return false;
    }

    private static String advice(String line) {
        return ADVICE.stream()
                .filter(advice -> Pattern.compile(advice.getKey()).matcher(line).find())
                .findFirst()
                .orElseThrow()
                .getValue();
    }

    /// Returns a value without its quotes and with its variables replaced. Commas separate the
    /// items of a list. The word `null`, which gives a setting its default again, is null.
    @Nullable String text(Assignment assignment) throws BadConfig {
        return text(assignment, 0);
    }

    private @Nullable String text(Assignment assignment, int depth) throws BadConfig {
        if (assignment.written.equals("null")) {
            return null;
        }
        var items =
                assignment.isList()
                        ? ITEM.matcher(assignment.written).results().map(i -> i.group()).toList()
                        : List.of(assignment.written);
        var texts = new ArrayList<String>();
        for (var item : items) {
            texts.add(item.matches(STRING) ? unquote(item) : expand(item, assignment, depth));
        }
        return String.join(",", texts);
    }

    private String expand(String unquoted, Assignment assignment, int depth) throws BadConfig {
        if (depth == DEPTH_MAX) {
            throw assignment.refusal("the value refers to itself");
        }
        var text = new StringBuilder();
        var variable = VARIABLE.matcher(unquoted);
        while (variable.find()) {
            var setting = assignments.get(variable.group(1));
            var given = System.getenv(variable.group(1));
            var value =
                    setting != null
                            ? text(setting, depth + 1)
                            : given == null ? null : unquote(given);
            if (value == null) {
                throw assignment.refusal(
                        variable.group(1) + " is set neither in this file nor in the environment");
            }
            variable.appendReplacement(text, Matcher.quoteReplacement(value));
        }
        return variable.appendTail(text).toString();
    }

    private static String quote(Object value) {
        return new JsonPrimitive(value.toString()).toString();
    }

    /// Removes the quotes and escapes of a string, as PostgreSQL does for single quotes and JSON
    /// for double quotes. Returns other text unchanged.
    static String unquote(String text) {
        if (!text.matches("(?s)" + STRING)) {
            return text;
        }
        if (text.startsWith("\"")) {
            return JsonParser.parseString(text).getAsString();
        }
        // An octal escape is one byte, and Latin-1 has one character for each byte.
        var bytes = text.substring(1, text.length() - 1).getBytes(UTF_8);
        var unescaped =
                ESCAPE.matcher(new String(bytes, ISO_8859_1))
                        .replaceAll(escape -> Matcher.quoteReplacement(escaped(escape.group(1))));
        return new String(unescaped.getBytes(ISO_8859_1), UTF_8);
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

    /// Returns whether text begins with a quote that [#unquote] has left, and so is a broken
    /// string.
    static boolean isBrokenString(String text) {
        return text.matches("(?s)" + QUOTE + ".*") && !text.matches("(?s)" + STRING);
    }
}
