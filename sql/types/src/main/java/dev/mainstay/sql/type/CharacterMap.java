package dev.mainstay.sql.type;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.regex.Pattern;

/// Maps the characters of an encoding to Unicode and back, by a charset of the JDK and a list of
/// the places where PostgreSQL differs. A *code* is the bytes of one character as a big-endian
/// number. Thread-safe: threads that race for an entry of a cache write the same value.
final class CharacterMap {

    static final int NONE = -1;

    private static final int CACHED = 1 << 16;

    private final Charset charset;
    private final Map<Integer, Integer> correctedCodes = new HashMap<>();
    private final Map<Integer, Integer> correctedCodePoints = new HashMap<>();
    private final int[] codes = new int[CACHED];
    private final int[] codePoints = new int[CACHED];

    /// @param corrections hexadecimal pairs: `code=codePoint`, or `code<codePoint` for output only
    CharacterMap(String charset, String corrections) {
        this.charset = Charset.forName(charset);
        for (var pair = Pattern.compile("(\\w+)([=<])(\\w+)").matcher(corrections); pair.find(); ) {
            int code = HexFormat.fromHexDigits(pair.group(1));
            int codePoint = HexFormat.fromHexDigits(pair.group(3));
            correctedCodes.put(codePoint, code);
            if (pair.group(2).equals("=")) {
                correctedCodePoints.put(code, codePoint);
            }
        }
    }

    int codePoint(int code) {
        if (code < 0 || code >= CACHED) {
            return findCodePoint(code);
        }
        int known = codePoints[code];
        if (known == 0) {
            known = findCodePoint(code);
            codePoints[code] = known;
        }
        return known;
    }

    int code(int codePoint) {
        if (codePoint >= CACHED) {
            return findCode(codePoint);
        }
        int known = codes[codePoint];
        if (known == 0) {
            known = findCode(codePoint);
            codes[codePoint] = known;
        }
        return known;
    }

    private int findCodePoint(int code) {
        var bytes =
                ByteBuffer.allocate(Integer.BYTES)
                        .putInt(code)
                        .position(Integer.BYTES - length(code));
        var text = CharBuffer.allocate(Integer.BYTES);
        boolean isOne =
                !charset.newDecoder().decode(bytes, text, true).isError()
                        && text.flip().codePoints().count() == 1;
        return correctedCodePoints.getOrDefault(
                code, isOne ? Character.codePointAt(text, 0) : NONE);
    }

    /// The JDK writes a question mark or a similar character for one that the charset lacks, so a
    /// code counts only if it reads back the same.
    private int findCode(int codePoint) {
        var bytes = Character.toString(codePoint).getBytes(charset);
        int code = pack(bytes, 0, bytes.length);
        return correctedCodes.getOrDefault(codePoint, codePoint(code) == codePoint ? code : NONE);
    }

    static int pack(byte[] bytes, int at, int length) {
        int code = 0;
        for (int i = at; i < at + length; i++) {
            code = code << 8 | (bytes[i] & 0xFF);
        }
        return code;
    }

    /// Returns the number of bytes in a code.
    static int length(int code) {
        return Integer.BYTES - Integer.numberOfLeadingZeros(code | 1) / 8;
    }
}
