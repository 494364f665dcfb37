package dev.mainstay.sql.copy;

import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.type.Encoding;
import dev.mainstay.sql.type.Encodings;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The options of a COPY statement.
///
/// @param nullText the text that stands for NULL
/// @param defaultText the text that stands for a column's default; null for none
/// @param tolerance null if the first bad value ends the COPY
/// @param quote,escape only for CSV
/// @param forceQuote,forceNotNull,forceNull column names; null for none, empty for all
public record CopyOptions(
        Format format,
        Header header,
        char delimiter,
        String nullText,
        @Nullable String defaultText,
        @Nullable Tolerance tolerance,
        char quote,
        char escape,
        @Nullable List<String> forceQuote,
        @Nullable List<String> forceNotNull,
        @Nullable List<String> forceNull,
        Encoding encoding) {

    public enum Format {
        TEXT,
        CSV,
        BINARY
    }

    public enum Header {
        NONE,
        PRESENT,
        /// The header's names must match the columns.
        MATCH
    }

    public enum Verbosity {
        SILENT,
        DEFAULT,
        VERBOSE
    }

    /// ON_ERROR ignore, with REJECT_LIMIT and LOG_VERBOSITY.
    public record Tolerance(long limit, Verbosity verbosity) {}

    /// Parses and validates the options as PostgreSQL does. `client` is the default encoding.
    public static CopyOptions of(List<DefElem> options, boolean isFrom, Encoding client) {
        return new OptionReader(options, isFrom).read(client);
    }

    /// Returns whether one of the FORCE options applies to a column.
    static boolean includes(@Nullable List<String> forced, String column) {
        return forced != null && (forced.isEmpty() || forced.contains(column));
    }

    public boolean isCsv() {
        return format == Format.CSV;
    }

    /// Returns whether the reader may skip rows, or ask for defaults.
    public boolean decidesByRow() {
        return defaultText != null || tolerance != null;
    }

    public boolean isBinary() {
        return format == Format.BINARY;
    }

    /// Parses each option, then checks their combination.
    private static final class OptionReader {

        private final Map<String, DefElem> byName = new HashMap<>();
        private final boolean isFrom;

        private OptionReader(List<DefElem> options, boolean isFrom) {
            this.isFrom = isFrom;
            for (var option : options) {
                switch (option.defname()) {
                    case "format",
                            "freeze",
                            "delimiter",
                            "null",
                            "header",
                            "quote",
                            "escape",
                            "force_quote",
                            "force_not_null",
                            "force_null",
                            "default",
                            "on_error",
                            "reject_limit",
                            "log_verbosity",
                            "encoding" -> {}
                    default ->
                            throw SqlErrors.syntax(
                                            "option \"" + option.defname() + "\" not recognized")
                                    .at(option.location() + 1);
                }
                if (byName.put(option.defname(), option) != null) {
                    throw StatementErrors.conflictingOptions().at(option.location() + 1);
                }
            }
        }

        private CopyOptions read(Encoding client) {
            var format = format();
            boolean isCsv = format == Format.CSV;
            if (format == Format.BINARY) {
                checkBinary();
            }
            var options =
                    new CopyOptions(
                            format,
                            header(),
                            delimiter(isCsv),
                            text("null", isCsv ? "" : "\\N"),
                            byName.containsKey("default") ? text("default", "") : null,
                            tolerance(format),
                            letter("quote", isCsv, '"'),
                            letter("escape", isCsv, letter("quote", isCsv, '"')),
                            names("force_quote"),
                            names("force_not_null"),
                            names("force_null"),
                            encoding(client));
            if (format != Format.BINARY) {
                check(options);
                checkDefault(options);
            }
            return options;
        }

        private Format format() {
            var option = byName.get("format");
            return switch (text("format", "text")) {
                case "text" -> Format.TEXT;
                case "csv" -> Format.CSV;
                case "binary" -> Format.BINARY;
                default ->
                        throw SqlErrors.invalidParameter(
                                        "COPY format \"" + text("format", "") + "\" not recognized")
                                .at(option == null ? 0 : option.location() + 1);
            };
        }

        private void checkBinary() {
            if (byName.containsKey("delimiter")) {
                throw SqlErrors.syntax("cannot specify DELIMITER in BINARY mode");
            }
            if (byName.containsKey("null")) {
                throw SqlErrors.syntax("cannot specify NULL in BINARY mode");
            }
            if (byName.containsKey("default")) {
                throw SqlErrors.syntax("cannot specify DEFAULT in BINARY mode");
            }
            if (header() != Header.NONE) {
                throw SqlErrors.notSupported("cannot specify HEADER in BINARY mode");
            }
        }

        private @Nullable Tolerance tolerance(Format format) {
            var verbosity = choice("log_verbosity", List.of("default", "silent", "verbose"));
            if (!isFrom && byName.containsKey("on_error")) {
                throw SqlErrors.invalidParameter("COPY ON_ERROR cannot be used with COPY TO");
            }
            if (choice("on_error", List.of("stop", "ignore")).equals("stop")) {
                if (byName.containsKey("reject_limit")) {
                    throw SqlErrors.invalidParameter(
                            "COPY REJECT_LIMIT requires ON_ERROR to be set to IGNORE");
                }
                return null;
            }
            if (format == Format.BINARY) {
                throw SqlErrors.syntax("only ON_ERROR STOP is allowed in BINARY mode");
            }
            return new Tolerance(
                    rejectLimit(), Verbosity.valueOf(verbosity.toUpperCase(Locale.ROOT)));
        }

        /// Returns an option's value in lower case. The first choice is the default.
        private String choice(String name, List<String> choices) {
            var option = byName.get(name);
            if (option == null) {
                return choices.getFirst();
            }
            var text = text(name, "");
            if (!choices.contains(text.toLowerCase(Locale.ROOT))) {
                throw SqlErrors.invalidParameter(
                                "COPY %s \"%s\" not recognized"
                                        .formatted(name.toUpperCase(Locale.ROOT), text))
                        .at(option.location() + 1);
            }
            return text.toLowerCase(Locale.ROOT);
        }

        private long rejectLimit() {
            if (!byName.containsKey("reject_limit")) {
                return Long.MAX_VALUE;
            }
            long limit;
            try {
                limit = Long.parseLong(text("reject_limit", "").strip());
            } catch (NumberFormatException _) {
                throw SqlErrors.syntax("reject_limit requires a numeric value");
            }
            if (limit <= 0) {
                throw SqlErrors.invalidParameter(
                        "REJECT_LIMIT (" + limit + ") must be greater than zero");
            }
            return limit;
        }

        private void checkDefault(CopyOptions options) {
            var text = options.defaultText;
            if (text == null) {
                return;
            }
            if (text.indexOf('\n') >= 0 || text.indexOf('\r') >= 0) {
                throw SqlErrors.invalidParameter(
                        "COPY default representation cannot use newline or carriage return");
            }
            String refusal = null;
            if (!isFrom) {
                refusal = "COPY DEFAULT cannot be used with COPY TO";
            } else if (text.indexOf(options.delimiter) >= 0) {
                refusal = "COPY delimiter character must not appear in the DEFAULT specification";
            } else if (options.isCsv() && text.indexOf(options.quote) >= 0) {
                refusal = "CSV quote character must not appear in the DEFAULT specification";
            } else if (text.equals(options.nullText)) {
                refusal = "NULL specification and DEFAULT specification cannot be the same";
            }
            if (refusal != null) {
                throw SqlErrors.notSupported(refusal);
            }
        }

        private Header header() {
            var option = byName.get("header");
            if (option == null) {
                return Header.NONE;
            }
            var value = option.text();
            return switch (value == null ? "true" : value.toLowerCase(Locale.ROOT)) {
                case "true", "on", "1" -> Header.PRESENT;
                case "false", "off", "0" -> Header.NONE;
                case "match" -> {
                    if (!isFrom) {
                        throw SqlErrors.notSupported("cannot use \"match\" with HEADER in COPY TO");
                    }
                    yield Header.MATCH;
                }
                default -> throw SqlErrors.syntax("header requires a Boolean value or \"match\"");
            };
        }

        private char delimiter(boolean isCsv) {
            var text = text("delimiter", isCsv ? "," : "\t");
            if (text.length() != 1 || text.charAt(0) > 127) {
                throw SqlErrors.notSupported("COPY delimiter must be a single one-byte character");
            }
            char delimiter = text.charAt(0);
            if (delimiter == '\r' || delimiter == '\n') {
                throw SqlErrors.invalidParameter(
                        "COPY delimiter cannot be newline or carriage return");
            }
            boolean isOfText =
                    delimiter == '\\'
                            || delimiter == '.'
                            || (delimiter >= 'a' && delimiter <= 'z')
                            || (delimiter >= '0' && delimiter <= '9');
            if (!isCsv && isOfText) {
                throw SqlErrors.invalidParameter("COPY delimiter cannot be \"" + delimiter + "\"");
            }
            return delimiter;
        }

        private char letter(String name, boolean isCsv, char otherwise) {
            if (!byName.containsKey(name)) {
                return otherwise;
            }
            if (!isCsv) {
                throw SqlErrors.notSupported("COPY " + name + " available only in CSV mode");
            }
            var text = text(name, "");
            if (text.length() != 1 || text.charAt(0) > 127) {
                throw SqlErrors.notSupported(
                        "COPY " + name + " must be a single one-byte character");
            }
            return text.charAt(0);
        }

        private void check(CopyOptions options) {
            var nullText = options.nullText;
            if (nullText.indexOf('\n') >= 0 || nullText.indexOf('\r') >= 0) {
                throw SqlErrors.invalidParameter(
                        "COPY null representation cannot use newline or carriage return");
            }
            if (options.isCsv() && options.delimiter == options.quote) {
                throw SqlErrors.invalidParameter("COPY delimiter and quote must be different");
            }
            checkForced("force_quote", "force quote", options.isCsv(), false);
            checkForced("force_not_null", "force not null", options.isCsv(), true);
            checkForced("force_null", "force null", options.isCsv(), true);
            if (nullText.indexOf(options.delimiter) >= 0) {
                throw SqlErrors.notSupported(
                        "COPY delimiter must not appear in the NULL specification");
            }
            if (options.isCsv() && nullText.indexOf(options.quote) >= 0) {
                throw SqlErrors.notSupported(
                        "CSV quote character must not appear in the NULL specification");
            }
        }

        private void checkForced(String name, String words, boolean isCsv, boolean isOfFrom) {
            if (!byName.containsKey(name)) {
                return;
            }
            if (!isCsv) {
                throw SqlErrors.notSupported("COPY " + words + " available only in CSV mode");
            }
            if (isFrom != isOfFrom) {
                throw SqlErrors.notSupported(
                        "COPY "
                                + words
                                + " only available using COPY "
                                + (isOfFrom ? "FROM" : "TO"));
            }
        }

        private String text(String name, String otherwise) {
            var option = byName.get(name);
            var text = option == null ? null : option.text();
            return text == null ? otherwise : text;
        }

        private @Nullable List<String> names(String name) {
            var option = byName.get(name);
            if (option == null) {
                return null;
            }
            return switch (option.arg()) {
                case DefElem.Names(var names) -> names;
                case DefElem.Star _ -> List.of();
                case null, default ->
                        throw SqlErrors.invalidParameter(
                                        "argument to option \""
                                                + name
                                                + "\" must be a list of column names")
                                .at(option.location() + 1);
            };
        }

        private Encoding encoding(Encoding client) {
            var option = byName.get("encoding");
            if (option == null) {
                return client;
            }
            var name = Encodings.supported(text("encoding", ""));
            if (name == null) {
                throw SqlErrors.invalidParameter(
                                "argument to option \"encoding\" must be a valid encoding name")
                        .at(option.location() + 1);
            }
            return Encodings.named(name);
        }
    }
}
