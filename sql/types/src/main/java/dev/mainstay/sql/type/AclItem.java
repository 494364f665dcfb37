package dev.mainstay.sql.type;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The parts of an `aclitem`, such as `bob=ar*w/postgres`. The roles are names in the text that a
/// user sees, and [Roles] keys in a value.
///
/// @param grantee empty for PUBLIC
/// @param grantor empty if the text names none
/// @param rights PostgreSQL's `AclMode`: a bit for each of [#LETTERS], then 16 bits higher a bit
///   for its grant option
public record AclItem(String grantee, String grantor, int rights) {

    /// All privilege letters, in display order.
    public static final String LETTERS = "arwdDxtXUCTcsAm";

    private static final int OPTIONS_SHIFT = 16;

    /// Converts between the name of a role and its key, which no rename changes.
    public interface Roles {

        /// Returns a role's key, or throws 42704.
        String key(String name);

        /// Returns the role's current name, or the digits of its oid if it has been dropped.
        String name(String key);
    }

    /// Returns the [#rights] for the letters of privileges and of grant options.
    public static int rights(String privileges, String options) {
        return bits(privileges) | bits(options) << OPTIONS_SHIFT;
    }

    private static int bits(String letters) {
        return letters.chars().map(c -> 1 << LETTERS.indexOf(c)).reduce(0, (a, b) -> a | b);
    }

    public boolean has(char privilege, boolean withOption) {
        return (rights >> (withOption ? OPTIONS_SHIFT : 0) & 1 << LETTERS.indexOf(privilege)) != 0;
    }

    /// Returns the parts of a value, or throws 22P02.
    public static AclItem of(String value) {
        return parse(value, key -> key);
    }

    /// Parses the text, and converts each role that it names.
    static AclItem parse(String text, UnaryOperator<String> role) {
        return new Parser(text).item(role);
    }

    /// Returns the value of type `aclitem`. Its quoting is part of the disk format.
    public String value() {
        return text(key -> key, Character::isLetterOrDigit);
    }

    /// Returns the text that a user sees.
    String text(Roles roles) {
        return text(roles::name, c -> Ascii.isLetter(c) || Ascii.isDigit(c));
    }

    private String text(UnaryOperator<String> role, IntPredicate isPlain) {
        var text = new StringBuilder(grantee.isEmpty() ? "" : quote(role.apply(grantee), isPlain));
        text.append('=');
        for (int i = 0; i < LETTERS.length(); i++) {
            char letter = LETTERS.charAt(i);
            text.append(has(letter, false) ? letter : "").append(has(letter, true) ? "*" : "");
        }
        return grantor.isEmpty()
                ? text.toString()
                : text + "/" + quote(role.apply(grantor), isPlain);
    }

    private static String quote(String name, IntPredicate isPlain) {
        return name.chars().allMatch(c -> c == '_' || isPlain.test(c))
                ? name
                : '"' + name.replace("\"", "\"\"") + '"';
    }

    /// Reads one item, with the errors of PostgreSQL's `aclparse` in their order.
    private static final class Parser {

        private final String text;
        private int at;

        Parser(String text) {
            this.text = text;
        }

        AclItem item(UnaryOperator<String> role) {
            var name = name();
            if (peek() != '=') {
                if (!name.equals("group") && !name.equals("user")) {
                    throw SqlErrors.invalidText("unrecognized key word: \"" + name + "\"")
                            .withHint("ACL key word must be \"group\" or \"user\".");
                }
                name =
                        name(
                                "missing name",
                                "A name must follow the \"group\" or \"user\" key word.");
            }
            if (!accept('=')) {
                throw SqlErrors.invalidText("missing \"=\" sign");
            }
            int rights = rights();
            var grantee = name.isEmpty() ? "" : role.apply(name);
            var grantor =
                    accept('/') ? role.apply(name("a name must follow the \"/\" sign", null)) : "";
            if (Ascii.skipSpace(text, at) < text.length()) {
                throw SqlErrors.invalidText("extra garbage at the end of the ACL specification");
            }
            return new AclItem(grantee, grantor, rights);
        }

        private int rights() {
            int rights = 0;
            for (int last = 0; Ascii.isLetter(peek()) || peek() == '*'; at++) {
                if (peek() == '*') {
                    rights |= last << OPTIONS_SHIFT;
                } else if (LETTERS.indexOf(peek()) >= 0) {
                    last = 1 << LETTERS.indexOf(peek());
                    rights |= last;
                } else if (peek() == 'R') {
                    // PostgreSQL 15 still accepts the obsolete RULE, and ignores it.
                    last = 0;
                } else {
                    // The message is that of PostgreSQL 15, which lacks MAINTAIN.
                    throw SqlErrors.invalidText(
                            "invalid mode character: must be one of \"%s\""
                                    .formatted(LETTERS.replace("m", "")));
                }
            }
            return rights;
        }

        private String name(String errorIfEmpty, @Nullable String hint) {
            var name = name();
            if (name.isEmpty()) {
                var error = SqlErrors.invalidText(errorIfEmpty);
                throw hint == null ? error : error.withHint(hint);
            }
            return name;
        }

        private String name() {
            var name = new StringBuilder();
            at = Ascii.skipSpace(text, at);
            boolean isQuoted = false;
            while (at < text.length() && (isQuoted || isInName(peek()))) {
                char c = text.charAt(at++);
                if (c == '"' && !(isQuoted && accept('"'))) {
                    isQuoted = !isQuoted;
                } else {
                    name.append(c);
                }
            }
            at = Ascii.skipSpace(text, at);
            var whole = name.toString();
            if (!Texts.clip(whole, Texts.NAME_BYTES).equals(whole)) {
                throw new SqlException(SqlState.NAME_TOO_LONG, "identifier too long")
                        .withDetail("Identifier must be less than 64 characters.");
            }
            return whole;
        }

        private static boolean isInName(char c) {
            return c > 127 || c == '_' || c == '"' || Ascii.isLetter(c) || Ascii.isDigit(c);
        }

        private char peek() {
            return at < text.length() ? text.charAt(at) : '\0';
        }

        private boolean accept(char c) {
            boolean isNext = peek() == c;
            at += isNext ? 1 : 0;
            return isNext;
        }
    }
}
