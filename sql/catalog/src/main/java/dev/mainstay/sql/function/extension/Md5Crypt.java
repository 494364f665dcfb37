package dev.mainstay.sql.function.extension;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.type.Texts;
import dev.mainstay.support.MessageDigests;
import java.nio.charset.StandardCharsets;

/// The password hash `$1$` of FreeBSD's `crypt`: a thousand rounds of MD5.
final class Md5Crypt {

    static final String PREFIX = "$1$";

    /// The 64 digits of a hash.
    private static final String DIGITS =
            "./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

    static final int SALT_BYTES = 8;

    static final int ROUNDS = 1_000;

    /// The bytes of the digest that make up each group of digits.
    private static final int[][] GROUPS = {
        {0, 6, 12}, {1, 7, 13}, {2, 8, 14}, {3, 9, 15}, {4, 10, 5}, {11}
    };

    private Md5Crypt() {}

    /// @param setting `$1$` and a salt, which a `$` may end
    static String hash(byte[] password, String setting) {
        int end = setting.indexOf('$', PREFIX.length());
        var salt =
                Texts.clip(
                        setting.substring(PREFIX.length(), end < 0 ? setting.length() : end),
                        SALT_BYTES);
        var digest = digest(password, salt.getBytes(StandardCharsets.UTF_8));
        var out = new StringBuilder(PREFIX).append(salt).append('$');
        for (var group : GROUPS) {
            int bits = 0;
            for (int index : group) {
                bits = bits << 8 | (digest[index] & 0xFF);
            }
            for (int i = 0; i <= group.length; i++) {
                out.append(DIGITS.charAt((bits >> (6 * i)) & 63));
            }
        }
        return out.toString();
    }

    private static byte[] digest(byte[] password, byte[] salt) {
        var md5 = MessageDigests.of("MD5");
        md5.update(password);
        md5.update(salt);
        var digest = md5.digest(password);
        md5.update(password);
        md5.update(PREFIX.getBytes(StandardCharsets.US_ASCII));
        md5.update(salt);
        for (int left = password.length; left > 0; left -= digest.length) {
            md5.update(digest, 0, Math.min(left, digest.length));
        }
        for (int bits = password.length; bits != 0; bits >>= 1) {
            md5.update(bits % 2 == 1 ? 0 : password[0]);
        }
        digest = md5.digest();
        for (int round = 0; round < ROUNDS; round++) {
            Interrupts.check();
            md5.update(round % 2 == 1 ? password : digest);
            if (round % 3 != 0) {
                md5.update(salt);
            }
            if (round % 7 != 0) {
                md5.update(password);
            }
            digest = md5.digest(round % 2 == 1 ? digest : password);
        }
        return digest;
    }
}
