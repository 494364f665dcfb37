package dev.mainstay.sql.function.extension;

import static dev.mainstay.sql.function.StrictArguments.int4;
import static dev.mainstay.sql.function.StrictArguments.text;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.memory.CheckedText;
import dev.mainstay.sql.type.Ascii;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Locale;
import java.util.regex.Pattern;

/// `crypt` and `gen_salt` of `pgcrypto`, for the algorithms `bf`, `md5`, `sha256crypt` and
/// `sha512crypt`.
public final class PasswordFunctions {

    private static final int COST_DEFAULT = 6;
    private static final int COST_MIN = 4;
    private static final int COST_MAX = 31;

    private static final Pattern BCRYPT =
            Pattern.compile("\\$2([ax])\\$(0[4-9]|[12][0-9]|3[01])\\$([./A-Za-z0-9]{22})");

    /// Bcrypt writes Base64 with its own digits.
    private static final String BCRYPT_DIGITS =
            "./ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";

    private static final String BASE64_DIGITS = BCRYPT_DIGITS.substring(2) + "+/";

    private PasswordFunctions() {}

    public static void register(Builtins builtins) {
        builtins.two(
                        "pg_crypt",
                        (_, a, b) ->
                                crypt(CheckedText.encode(text(a), StandardCharsets.UTF_8), text(b)))
                .one("pg_gen_salt", (_, a) -> salt(text(a), 0))
                .two("pg_gen_salt_rounds", (_, a, b) -> salt(text(a), int4(b)));
    }

    /// @param setting a salt or a whole hash, whose beginning names the algorithm
    private static String crypt(byte[] password, String setting) {
        if (setting.startsWith(Md5Crypt.PREFIX)) {
            return Md5Crypt.hash(password, setting);
        }
        if (ShaCrypt.isNamedBy(setting)) {
            return ShaCrypt.hash(password, setting);
        }
        var bcrypt = BCRYPT.matcher(setting);
        if (bcrypt.lookingAt()) {
            var salt =
                    Base64.getDecoder()
                            .decode(translate(bcrypt.group(3), BCRYPT_DIGITS, BASE64_DIGITS));
            var hash =
                    Bcrypt.hash(
                            password,
                            salt,
                            Integer.parseInt(bcrypt.group(2)),
                            bcrypt.group(1).equals("x"));
            return setting.substring(0, bcrypt.start(3)) + encode(salt) + encode(hash);
        }
        if (setting.startsWith("$2$")) {
            throw new SqlException(
                    SqlState.EXTERNAL_ROUTINE_INVOCATION_EXCEPTION, "crypt(3) returned NULL");
        }
        if (setting.length() < 2 || setting.startsWith("$2a$") || setting.startsWith("$2x$")) {
            throw SqlErrors.invalidParameter("invalid salt");
        }
        throw desUnsupported();
    }

    /// @param cost 0 for the default
    private static String salt(String algorithm, int cost) {
        var random = new byte[Bcrypt.SALT_BYTES];
        new SecureRandom().nextBytes(random);
        return switch (Ascii.lower(algorithm)) {
            case "bf" -> {
                if (cost != 0 && (cost < COST_MIN || cost > COST_MAX)) {
                    throw SqlErrors.invalidParameter("gen_salt: Incorrect number of rounds");
                }
                yield String.format(
                        Locale.ROOT,
                        "$2a$%02d$%s",
                        cost == 0 ? COST_DEFAULT : cost,
                        encode(random));
            }
            case "md5" -> {
                if (cost != 0 && cost != Md5Crypt.ROUNDS) {
                    throw SqlErrors.invalidParameter("gen_salt: Incorrect number of rounds");
                }
                yield Md5Crypt.PREFIX + encode(random).substring(0, Md5Crypt.SALT_BYTES);
            }
            case "sha256crypt" ->
                    ShaCrypt.setting(
                            "$5$", cost, encode(random).substring(0, ShaCrypt.SALT_DIGITS));
            case "sha512crypt" ->
                    ShaCrypt.setting(
                            "$6$", cost, encode(random).substring(0, ShaCrypt.SALT_DIGITS));
            case "des", "xdes" -> throw desUnsupported();
            default -> throw SqlErrors.invalidParameter("gen_salt: Unknown salt algorithm");
        };
    }

    private static String encode(byte[] bytes) {
        return translate(
                Base64.getEncoder().withoutPadding().encodeToString(bytes),
                BASE64_DIGITS,
                BCRYPT_DIGITS);
    }

    private static String translate(String text, String from, String to) {
        var out = new StringBuilder();
        text.chars().forEach(digit -> out.append(to.charAt(from.indexOf(digit))));
        return out.toString();
    }

    private static SqlException desUnsupported() {
        return SqlException.unsupported("a password hash with des or xdes")
                .withHint("Use gen_salt('bf').");
    }
}
