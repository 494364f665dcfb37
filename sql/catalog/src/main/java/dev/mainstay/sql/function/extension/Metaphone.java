package dev.mainstay.sql.function.extension;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.type.Ascii;
import java.nio.charset.StandardCharsets;

/// The Metaphone code of an English word, in the variant that PostgreSQL computes. In a code, `X`
/// is the sound of "sh", and `0` that of "th".
final class Metaphone {

    private static final int BYTES_MAX = 255;
    private static final String VOWELS = "AEIOU";

    /// The letters that soften a C or a G before them.
    private static final String SOFTENING = "EIY";

    /// The word in upper case, with one character for each byte of its UTF-8.
    private final String word;

    private int at;

    private Metaphone(byte[] utf8) {
        var upper = new StringBuilder();
        for (byte b : utf8) {
            upper.append((char) Ascii.toUpper(b & 0xFF));
        }
        word = upper.toString();
    }

    static String of(String text, int length) {
        if (text.isEmpty()) {
            return "";
        }
        var utf8 = text.getBytes(StandardCharsets.UTF_8);
        if (utf8.length > BYTES_MAX || length > BYTES_MAX) {
            throw SqlErrors.invalidParameter(
                    "%s exceeds the maximum length of %d bytes"
                            .formatted(utf8.length > BYTES_MAX ? "argument" : "output", BYTES_MAX));
        }
        if (length <= 0) {
            throw new SqlException(
                    SqlState.ZERO_LENGTH_CHARACTER_STRING, "output cannot be empty string");
        }
        var code = new Metaphone(utf8).code();
        return code.substring(0, Math.min(length, code.length()));
    }

    private String code() {
        while (at < word.length() && !Ascii.isLetter(letter(0))) {
            at++;
        }
        var code = new StringBuilder(initial());
        for (; at < word.length(); at++) {
            if (letter(0) != letter(-1) || letter(0) == 'C') {
                code.append(sound());
            }
        }
        return code.toString();
    }

    /// Reads the letters that sound differently at the beginning of a word.
    private String initial() {
        if (has("AE") || has("GN") || has("KN") || has("PN") || has("WR") || has("WH")) {
            return skipping(2, String.valueOf(letter(1)));
        }
        if (has("W") && isIn(1, VOWELS)) {
            return skipping(2, "W");
        }
        if (has("X")) {
            return skipping(1, "S");
        }
        return isIn(0, VOWELS) ? skipping(1, String.valueOf(letter(0))) : "";
    }

    /// Returns the sound of the current letter, and skips further letters that belong to it.
    private String sound() {
        return switch (letter(0)) {
            case 'B' -> isIn(-1, "M") ? "" : "B";
            case 'C' -> soundOfC();
            case 'D' -> has("DG") && isIn(2, SOFTENING) ? skipping(1, "J") : "T";
            case 'G' -> soundOfG();
            case 'H' -> isIn(1, VOWELS) && !isIn(-1, "CGPST") ? "H" : "";
            case 'K' -> isIn(-1, "C") ? "" : "K";
            case 'P' -> has("PH") ? "F" : "P";
            case 'Q' -> "K";
            case 'S' -> soundOfS();
            case 'T' -> soundOfT();
            case 'V' -> "F";
            case 'W', 'Y' -> isIn(1, VOWELS) ? String.valueOf(letter(0)) : "";
            case 'X' -> "KS";
            case 'Z' -> "S";
            case 'F', 'J', 'L', 'M', 'N', 'R' -> String.valueOf(letter(0));
            default -> "";
        };
    }

    private String soundOfC() {
        if (isIn(1, SOFTENING)) {
            return skipping(1, has("CIA") ? "X" : isIn(-1, "S") ? "" : "S");
        }
        return has("CH") ? skipping(1, has("CHR") || isIn(-1, "S") ? "K" : "X") : "K";
    }

    private String soundOfG() {
        if (has("GH")) {
            return isIn(-3, "BDH") || isIn(-4, "H") ? "" : skipping(1, "F");
        }
        if (has("GN")) {
            return !Ascii.isLetter(letter(2)) || has("GNED") ? "" : "K";
        }
        return isIn(1, SOFTENING) ? "J" : "K";
    }

    private String soundOfS() {
        if (has("SH") || has("SCHW")) {
            return skipping(has("SH") ? 1 : 2, "X");
        }
        return has("SIO") || has("SIA") ? "X" : "S";
    }

    private String soundOfT() {
        if (has("TH")) {
            return skipping(1, "0");
        }
        return has("TIO") || has("TIA") ? "X" : "T";
    }

    private String skipping(int letters, String sound) {
        at += letters;
        return sound;
    }

    private boolean has(String letters) {
        return word.startsWith(letters, at);
    }

    private boolean isIn(int offset, String letters) {
        return letters.indexOf(letter(offset)) >= 0;
    }

    /// Returns the letter at a distance from the current one, or 0 outside the word.
    private char letter(int offset) {
        return at + offset >= 0 && at + offset < word.length() ? word.charAt(at + offset) : 0;
    }
}
