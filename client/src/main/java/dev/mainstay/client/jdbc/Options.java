package dev.mainstay.client.jdbc;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// What a URL and its properties say.
///
/// @param seeds the SQL addresses in the URL, as `host:port`
/// @param properties those for pgjdbc, including the URL's parameters
record Options(
        List<String> seeds,
        Properties properties,
        boolean discoversMembers,
        boolean readsFromFollowers,
        Duration failoverTimeout) {

    static final String SCHEME = "jdbc:mainstay:";
    static final String POSTGRESQL = "jdbc:postgresql:";

    /// The driver's own properties, with their defaults.
    static final Map<String, String> OWN =
            Map.of(
                    "discoverMembers",
                    "true",
                    "readFromFollowers",
                    "false",
                    "failoverTimeout",
                    "30");

    private static final Pattern URL = Pattern.compile("(?s)" + SCHEME + "//([^/?@]+)/?(.*)");
    private static final int DEFAULT_PORT = 7400;
    private static final int TIMEOUT_SECONDS_MAX = 1_800;

    static Options parse(String url, Properties given) throws SQLException {
        var parts = URL.matcher(url);
        if (!parts.matches()) {
            throw malformed();
        }
        var seeds =
                Stream.of(parts.group(1).split(",", -1))
                        .map(String::strip)
                        .map(one -> one.matches(".*:[^\\]]*") ? one : one + ":" + DEFAULT_PORT)
                        .toList();
        var translated = POSTGRESQL + "//" + String.join(",", seeds) + "/" + parts.group(2);
        var properties = org.postgresql.Driver.parseURL(translated, given);
        if (properties == null || seeds.stream().anyMatch(one -> one.startsWith(":"))) {
            throw malformed();
        }
        if (properties.getProperty("replication") != null) {
            throw new SQLException("use a jdbc:postgresql: URL for replication", "0A000");
        }
        if (!properties
                .getProperty("targetServerType", "any")
                .matches("any|primary|master|preferPrimary")) {
            throw invalid("use readFromFollowers=true in place of this targetServerType");
        }
        var seconds = own(properties, "failoverTimeout");
        if (!seconds.matches("[1-9][0-9]{0,3}")
                || Integer.parseInt(seconds) > TIMEOUT_SECONDS_MAX) {
            throw invalid("failoverTimeout must be 1 to " + TIMEOUT_SECONDS_MAX + " seconds");
        }
        return new Options(
                seeds,
                properties,
                flag(properties, "discoverMembers"),
                flag(properties, "readFromFollowers"),
                Duration.ofSeconds(Integer.parseInt(seconds)));
    }

    private static String own(Properties properties, String name) throws SQLException {
        for (var given : properties.stringPropertyNames()) {
            if (given.equalsIgnoreCase(name) && !given.equals(name)) {
                throw invalid("the property " + given + " is spelt " + name);
            }
        }
        return properties.getProperty(name, OWN.getOrDefault(name, ""));
    }

    private static boolean flag(Properties properties, String name) throws SQLException {
        var value = own(properties, name);
        if (!value.matches("(?i)true|false")) {
            throw invalid(name + " must be true or false");
        }
        return Boolean.parseBoolean(value);
    }

    /// The message leaves the URL out, because it may hold a password.
    private static SQLException malformed() {
        return invalid(
                "the URL must have the form "
                        + SCHEME
                        + "//host:port,host:port/database?user=name");
    }

    private static SQLException invalid(String message) {
        return new SQLException(message, "22023");
    }

    /// Returns how long a new connection may take.
    Duration loginTimeout() throws SQLException {
        var seconds =
                properties.getProperty(
                        "loginTimeout", Integer.toString(DriverManager.getLoginTimeout()));
        try {
            long millis = (long) (Double.parseDouble(seconds) * 1_000);
            return millis > 0 ? Duration.ofMillis(millis) : failoverTimeout;
        } catch (NumberFormatException e) {
            throw invalid("loginTimeout must be a number of seconds");
        }
    }

    /// Returns pgjdbc's URL for some hosts. It has no parameters, which would override properties.
    String url(List<String> hosts) {
        var database =
                URLEncoder.encode(properties.getProperty("PGDBNAME", ""), StandardCharsets.UTF_8);
        return POSTGRESQL + "//" + String.join(",", hosts) + "/" + database;
    }

    /// Returns a copy of the properties for a connection to whichever host is named first.
    Properties forAnyHost() {
        var copy = new Properties();
        properties
                .stringPropertyNames()
                .forEach(name -> copy.setProperty(name, properties.getProperty(name)));
        copy.remove("service");
        copy.setProperty("targetServerType", "any");
        copy.setProperty("gssEncMode", "disable");
        return copy;
    }
}
