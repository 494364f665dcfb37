package dev.mainstay.sql.subscription;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/// Splits a connection string into its options, with libpq's syntax and errors. The string is
/// either `keyword = value …` or a URI.
final class ConnInfoParser {
    private static final Pattern URI =
            Pattern.compile(
                    "postgres(?:ql)?://(?:(?<user>[^:@/]*)(?::(?<password>[^@/]*))?@)?(?<hosts>[^/?]*)"
                        + "(?:/(?<dbname>[^?]*))?(?:\\?(?<query>.*))?",
                    Pattern.DOTALL);
    private static final Pattern HOST = Pattern.compile("(?:\\[([^\\]]+)\\]|([^:\\[]*))(?::(.*))?");

    private final String text;
    private final Map<String, String> options = new LinkedHashMap<>();
    private int at;

    private ConnInfoParser(String text) {
        this.text = text;
    }

    static Map<String, String> parse(String text) {
        var parser = new ConnInfoParser(text);
        var uri = URI.matcher(text);
        if (uri.matches()) {
            for (var name : List.of("user", "password", "dbname")) {
                var value = uri.group(name);
                if (value != null && !value.isEmpty()) {
                    parser.options.put(name, decode(value));
                }
            }
            parser.readHosts(uri.group("hosts"));
            parser.readQuery(Objects.requireNonNullElse(uri.group("query"), ""));
        } else {
            parser.readPairs();
        }
        return parser.options;
    }

    static SqlException invalid(String reason) {
        return SqlErrors.syntax("invalid connection string syntax: " + reason);
    }

    private void readPairs() {
        while (skipSpace()) {
            int from = at;
            while (at < text.length() && text.charAt(at) != '=' && !isSpace()) {
                at++;
            }
            var name = text.substring(from, at);
            if (!skipSpace() || text.charAt(at++) != '=') {
                throw invalid("missing \"=\" after \"" + name + "\" in connection info string");
            }
            var value = skipSpace() ? readValue() : "";
            if (!ConnInfo.isOption(name)) {
                throw invalid("invalid connection option \"" + name + "\"");
            }
            options.put(name, value);
        }
    }

    private String readValue() {
        boolean isQuoted = text.charAt(at) == '\'';
        at += isQuoted ? 1 : 0;
        var value = new StringBuilder();
        while (at < text.length() && (isQuoted ? text.charAt(at) != '\'' : !isSpace())) {
            at += text.charAt(at) == '\\' ? 1 : 0;
            if (at < text.length()) {
                value.append(text.charAt(at++));
            }
        }
        if (isQuoted && at++ == text.length()) {
            throw invalid("unterminated quoted string in connection info string");
        }
        return value.toString();
    }

    /// Returns whether more text follows.
    private boolean skipSpace() {
        while (at < text.length() && isSpace()) {
            at++;
        }
        return at < text.length();
    }

    private boolean isSpace() {
        return " \t\n\r\f".indexOf(text.charAt(at)) >= 0;
    }

    private void readHosts(String list) {
        var hosts = new ArrayList<String>();
        var ports = new ArrayList<String>();
        for (var address : list.split(",", -1)) {
            var parts = HOST.matcher(address);
            if (!parts.matches()) {
                throw invalid("invalid host address in URI: \"" + address + "\"");
            }
            hosts.add(decode(parts.group(parts.group(1) == null ? 2 : 1)));
            ports.add(decode(Objects.requireNonNullElse(parts.group(3), "")));
        }
        options.put("host", String.join(",", hosts));
        options.put("port", String.join(",", ports));
    }

    private void readQuery(String query) {
        for (var parameter : query.isEmpty() ? new String[0] : query.split("&", 0)) {
            var parts = parameter.split("=", -1);
            if (parts.length != 2) {
                throw invalid(
                        "%s key/value separator \"=\" in URI query parameter: \"%s\""
                                .formatted(parts.length == 1 ? "missing" : "extra", parts[0]));
            }
            var name = decode(parts[0]);
            var value = decode(parts[1]);
            if (name.equals("ssl") && value.equals("true")) {
                options.put("sslmode", "require");
            } else if (ConnInfo.isOption(name)) {
                options.put(name, value);
            } else {
                throw invalid("invalid URI query parameter: \"" + name + "\"");
            }
        }
    }

    private static String decode(String encoded) {
        try {
            return URLDecoder.decode(encoded.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException _) {
            throw invalid("invalid percent-encoded token: \"" + encoded + "\"");
        }
    }
}
