package dev.mainstay.server.security.hba;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.sql.function.regex.Regex;
import java.net.InetAddress;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// One line of a `pg_hba.conf`: who may log in from where, and how.
///
/// @param type `local`, `host`, `hostssl` and so on
/// @param network null for `local`, which never matches: there are no Unix sockets
/// @param error why the rule is invalid; then only `location` is set
public record HbaRule(
        Location location,
        String type,
        List<Word> databases,
        List<Word> users,
        @Nullable HbaAddress network,
        String method,
        Certificate certificate,
        @Nullable String error) {

    /// The file and the line in which a rule begins.
    public record Location(Path file, int line) {
        @Override
        public String toString() {
            return file + ", line " + line;
        }
    }

    /// A token: a name, a regular expression if it begins with a slash, or possibly a keyword if it
    /// is not quoted.
    public record Word(String text, boolean isQuoted) {

        boolean means(String keyword) {
            return !isQuoted && text.equals(keyword);
        }

        /// Returns the test for the names that the token stands for. Throws if the regular
        /// expression is invalid.
        Predicate<String> names() {
            if (!text.startsWith("/")) {
                return text::equals;
            }
            var finder = Regex.finder(bytes(text.substring(1)), "", true);
            return name -> finder.test(bytes(name));
        }

        /// Makes a character of each byte, since PostgreSQL knows no encoding before the login.
        private static String bytes(String text) {
            return new String(text.getBytes(UTF_8), ISO_8859_1);
        }
    }

    /// The rule's `clientcert` option.
    public enum Certificate {
        NONE,
        ANY,
        OWN_NAME;

        /// Returns the options as `pg_hba_file_rules` shows them.
        public List<String> options() {
            return switch (this) {
                case NONE -> List.of();
                case ANY -> List.of("clientcert=verify-ca");
                case OWN_NAME -> List.of("clientcert=verify-full");
            };
        }
    }

    /// The properties of a connection that rules are matched against.
    ///
    /// @param hasRole whether the user is a member of the role of this name
    public record Client(
            InetAddress address,
            boolean isEncrypted,
            String user,
            String database,
            Predicate<String> hasRole) {}

    static HbaRule invalid(Location location, String error) {
        return new HbaRule(location, "", List.of(), List.of(), null, "", Certificate.NONE, error);
    }

    boolean matches(Client client) throws SocketException {
        boolean matchesType =
                switch (type) {
                    case "host", "hostnogssenc" -> true;
                    case "hostssl" -> client.isEncrypted;
                    case "hostnossl" -> !client.isEncrypted;
                    default -> false;
                };
        // The address comes last, because a host name waits for DNS.
        return matchesType
                && network != null
                && databases.stream().anyMatch(word -> isDatabase(word, client))
                && users.stream().anyMatch(word -> isUser(word, client))
                && network.contains(client.address);
    }

    private static boolean isDatabase(Word word, Client client) {
        if (word.means("all")) {
            return true;
        }
        if (word.means("sameuser")) {
            return client.database.equals(client.user);
        }
        if (word.means("samerole") || word.means("samegroup")) {
            return client.hasRole.test(client.database);
        }
        return !word.means("replication") && word.names().test(client.database);
    }

    private static boolean isUser(Word word, Client client) {
        if (!word.isQuoted && word.text.startsWith("+")) {
            return client.hasRole.test(word.text.substring(1));
        }
        return word.means("all") || word.names().test(client.user);
    }
}
