package dev.mainstay.sql.extension;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.setting.NameList;
import dev.mainstay.sql.type.Encoding;
import dev.mainstay.sql.type.Encodings;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The parameters of an extension's control file, which has the syntax of `postgresql.conf`.
/// Immutable.
public final class ControlFile {

    private static final Pattern EMPTY_LINE = Pattern.compile("\\s*(#.*)?", Pattern.DOTALL);

    private static final Pattern ASSIGNMENT =
            Pattern.compile(
                    "\\s*(?<name>[\\w.]++)\\s*=?\\s*"
                            + "(?:'(?<quoted>(?:[^'\\\\]++|\\\\.|'')*+)'|(?<bare>[^\\s'#=]++))"
                            + "\\s*(#.*)?",
                    Pattern.DOTALL);

    private static final Pattern ESCAPE = Pattern.compile("''|\\\\([0-7]{1,3}|.)");
    private static final Pattern TRUE = Pattern.compile("t|tr|tru|true|y|ye|yes|on|1");
    private static final Pattern FALSE = Pattern.compile("f|fa|fal|fals|false|n|no|of|off|0");

    private final Map<String, String> values;

    private ControlFile(Map<String, String> values) {
        this.values = Map.copyOf(values);
    }

    /// @param primary the file whose values a secondary control file overrides; null for none
    static ControlFile parse(String text, Path file, @Nullable ControlFile primary) {
        var values = new HashMap<>(primary == null ? Map.<String, String>of() : primary.values);
        int number = 0;
        for (var line : text.lines().toList()) {
            number++;
            if (EMPTY_LINE.matcher(line).matches()) {
                continue;
            }
            var found = ASSIGNMENT.matcher(line);
            if (!found.matches()) {
                throw SqlErrors.syntax(
                        "syntax error in file \"%s\" line %d".formatted(file, number));
            }
            var quoted = found.group("quoted");
            var value = quoted == null ? found.group("bare") : unescape(quoted);
            var name = found.group("name");
            values.put(name, check(name, value, file, primary != null));
        }
        var control = new ControlFile(values);
        if (control.isRelocatable() && control.schema() != null) {
            throw SqlErrors.syntax(
                    "parameter \"schema\" cannot be specified when \"relocatable\" is true");
        }
        return control;
    }

    private static String unescape(String quoted) {
        return ESCAPE.matcher(quoted)
                .replaceAll(found -> Matcher.quoteReplacement(escaped(found.group().substring(1))));
    }

    private static String escaped(String code) {
        return switch (code) {
            case "b" -> "\b";
            case "f" -> "\f";
            case "n" -> "\n";
            case "r" -> "\r";
            case "t" -> "\t";
            default ->
                    code.matches("[0-7]+") ? Character.toString(Integer.parseInt(code, 8)) : code;
        };
    }

    /// Returns a valid value in its canonical form.
    private static String check(String name, String value, Path file, boolean isSecondary) {
        switch (name) {
            case "directory", "default_version" -> {
                if (isSecondary) {
                    throw SqlErrors.syntax(
                            "parameter \"%s\" cannot be set in a secondary extension control file"
                                    .formatted(name));
                }
            }
            case "relocatable", "superuser", "trusted" -> {
                var word = value.toLowerCase(Locale.ROOT);
                if (!TRUE.matcher(word).matches() && !FALSE.matcher(word).matches()) {
                    throw SqlErrors.invalidParameter(
                            "parameter \"" + name + "\" requires a Boolean value");
                }
                return Boolean.toString(TRUE.matcher(word).matches());
            }
            case "requires", "no_relocate" -> {
                if (NameList.parse(value) == null) {
                    throw SqlErrors.invalidParameter(
                            "parameter \"" + name + "\" must be a list of extension names");
                }
            }
            case "encoding" -> {
                var canonical = Encodings.canonical(value);
                if (canonical == null) {
                    throw SqlErrors.undefinedObject(
                            "\"" + value + "\" is not a valid encoding name");
                }
                return canonical;
            }
            case "comment", "schema", "module_pathname" -> {}
            default ->
                    throw SqlErrors.syntax(
                            "unrecognized parameter \"%s\" in file \"%s\"".formatted(name, file));
        }
        return value;
    }

    public @Nullable String defaultVersion() {
        return values.get("default_version");
    }

    public @Nullable String comment() {
        return values.get("comment");
    }

    /// Returns the only schema that the extension can be installed in, or null.
    public @Nullable String schema() {
        return values.get("schema");
    }

    /// Returns the shared library that the file names, or null. Some extensions name one that their
    /// scripts never use.
    public @Nullable String library() {
        return values.get("module_pathname");
    }

    @Nullable String directory() {
        return values.get("directory");
    }

    Encoding encoding() {
        return Encodings.named(values.getOrDefault("encoding", "UTF8"));
    }

    public boolean isRelocatable() {
        return "true".equals(values.get("relocatable"));
    }

    public boolean needsSuperuser() {
        return !"false".equals(values.get("superuser"));
    }

    public boolean isTrusted() {
        return "true".equals(values.get("trusted"));
    }

    public List<String> requires() {
        return names("requires");
    }

    /// Returns the required extensions that must stay in their schemas.
    public List<String> noRelocate() {
        return names("no_relocate");
    }

    private List<String> names(String parameter) {
        return Objects.requireNonNull(NameList.parse(values.getOrDefault(parameter, "")));
    }
}
