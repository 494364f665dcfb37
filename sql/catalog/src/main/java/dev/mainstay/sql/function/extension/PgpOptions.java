package dev.mainstay.sql.function.extension;

import dev.mainstay.sql.error.Interrupts;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/// The options of a PGP function, as in `cipher-algo=aes256, compress-algo=1`. Algorithms have
/// their numbers of RFC 4880.
final class PgpOptions {

    private static final Pattern OPTION =
            Pattern.compile("\\G\\s*+([^\\s=,]++)\\s*+=\\s*+([^\\s=,]++)\\s*+(,|$)");
    private static final Pattern NUMBER = Pattern.compile("[-+]?\\d{1,9}");

    private static final Map<String, Integer> CIPHERS =
            Map.of(
                    "3des",
                    2,
                    "cast5",
                    3,
                    "bf",
                    4,
                    "blowfish",
                    4,
                    "aes",
                    7,
                    "aes128",
                    7,
                    "aes192",
                    8,
                    "aes256",
                    9);
    private static final Map<String, Integer> DIGESTS =
            Map.of(
                    "md5",
                    1,
                    "sha1",
                    2,
                    "sha-1",
                    2,
                    "ripemd160",
                    3,
                    "sha256",
                    8,
                    "sha384",
                    9,
                    "sha512",
                    10);

    private static final int ITERATED = 3;
    private static final int COUNT_MIN = 1_024;
    private static final int COUNT_MAX = 65_011_712;

    int cipher = algorithm(CIPHERS, "cipher", "aes128");
    int digest = algorithm(DIGESTS, "digest", "sha1");

    /// The cipher of the session key; 0 for that of the data.
    int keyCipher;

    int compression;
    int compressionLevel = 6;
    boolean convertsNewlines;
    boolean hasIntegrityCheck = true;
    boolean hasSessionKey;
    boolean isUnicode;
    private int mode = ITERATED;
    private int count = 65_536;

    PgpOptions(String text) {
        var lower = text.toLowerCase(Locale.ROOT);
        var option = OPTION.matcher(lower);
        for (int end = 0; end < lower.length(); end = option.end()) {
            Interrupts.check();
            require(option.find());
            set(option.group(1), option.group(2));
        }
    }

    private void set(String name, String value) {
        var digits = NUMBER.matcher(value);
        int number = digits.lookingAt() ? Integer.parseInt(digits.group()) : 0;
        switch (name) {
            case "cipher-algo" -> cipher = algorithm(CIPHERS, "cipher", value);
            case "s2k-cipher-algo" -> keyCipher = algorithm(CIPHERS, "cipher", value);
            case "s2k-digest-algo" -> digest = algorithm(DIGESTS, "digest", value);
            case "compress-algo" -> compression = within(number, 0, 3);
            case "compress-level" -> compressionLevel = within(number, 0, 9);
            case "convert-crlf" -> convertsNewlines = number != 0;
            case "disable-mdc" -> hasIntegrityCheck = number == 0;
            case "sess-key" -> hasSessionKey = number != 0;
            case "unicode-mode" -> isUnicode = number != 0;
            case "s2k-mode" -> mode = number == ITERATED ? number : within(number, 0, 1);
            case "s2k-count" -> {
                require(mode == ITERATED);
                count = within(number, COUNT_MIN, COUNT_MAX);
            }
            default -> require(name.equals("debug") || name.startsWith("expect-"));
        }
    }

    /// Returns the byte that encodes how much is hashed to derive a key. Bouncy Castle writes only
    /// the iterated mode, so the cheaper modes get its lowest count.
    int encodedCount() {
        int code = 0;
        while (mode == ITERATED && ((16 + (code & 15)) << ((code >> 4) + 6)) < count) {
            code++;
        }
        return code;
    }

    private static int algorithm(Map<String, Integer> known, String kind, String name) {
        var number = known.get(name);
        if (number == null) {
            throw CipherErrors.of("Unsupported " + kind + " algorithm");
        }
        return number;
    }

    private static int within(int number, int least, int most) {
        require(number >= least && number <= most);
        return number;
    }

    private static void require(boolean isValid) {
        if (!isValid) {
            throw CipherErrors.illegalArgument();
        }
    }
}
