package dev.mainstay.sql.function.extension;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import java.util.regex.Pattern;
import org.apache.commons.codec.digest.Sha2Crypt;

/// The password hashes `$5$` and `$6$` of glibc's `crypt`, which repeat SHA-256 or SHA-512.
final class ShaCrypt {

    static final int SALT_DIGITS = 16;

    private static final int ROUNDS_DEFAULT = 5_000;
    private static final int ROUNDS_MIN = 1_000;
    private static final int ROUNDS_MAX = 999_999_999;

    /// The library cannot be cancelled, so a call may digest only about this many bytes.
    private static final long DIGESTED_BYTES_MAX = 1_000_000_000;

    /// What a round digests beside the password, which it takes twice.
    private static final int ROUND_BYTES = 128;

    private static final Pattern SETTING =
            Pattern.compile(
                    "\\$[56]\\$(?:rounds=([0-9]{1,9})\\$)?"
                            + "(?:[./A-Za-z0-9]{16}|[./A-Za-z0-9]{1,15}(?=\\$|\\z))");

    private ShaCrypt() {}

    static boolean isNamedBy(String setting) {
        return setting.startsWith("$5$") || setting.startsWith("$6$");
    }

    /// @param rounds 0 for the default
    static String setting(String prefix, int rounds, String salt) {
        if (rounds != 0 && (rounds < ROUNDS_MIN || rounds > ROUNDS_MAX)) {
            throw SqlErrors.invalidParameter("gen_salt: Incorrect number of rounds");
        }
        return prefix + "rounds=" + (rounds == 0 ? ROUNDS_DEFAULT : rounds) + "$" + salt;
    }

    /// @param password is overwritten
    static String hash(byte[] password, String setting) {
        var parts = SETTING.matcher(setting);
        if (!parts.lookingAt()) {
            throw SqlErrors.invalidParameter("invalid salt");
        }
        long rounds = parts.group(1) == null ? ROUNDS_DEFAULT : Long.parseLong(parts.group(1));
        long length = password.length;
        if (rounds * (ROUND_BYTES + 2 * length) + length * length > DIGESTED_BYTES_MAX) {
            throw SqlException.unsupported("a password hash of so many rounds or bytes");
        }
        return setting.startsWith("$5$")
                ? Sha2Crypt.sha256Crypt(password, parts.group())
                : Sha2Crypt.sha512Crypt(password, parts.group());
    }
}
