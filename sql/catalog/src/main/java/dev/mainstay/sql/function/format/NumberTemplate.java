package dev.mainstay.sql.function.format;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.memory.BoundedCache;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A parsed template for numbers, with the totals derived from its fields. Immutable once parsed.
final class NumberTemplate {

    enum Field {
        COMMA(","),
        POINT("."),
        ZERO("0"),
        NINE("9"),
        BLANK("B"),
        CODE("C"),
        LOCAL_POINT("D"),
        EXPONENT("EEEE"),
        FILLED("FM"),
        GROUP("G"),
        CURRENCY("L"),
        MINUS("MI"),
        PLUS("PL"),
        BRACKETS("PR"),
        ROMAN("RN"),
        PLUS_MINUS("SG"),
        SPELLED("SP"),
        SIGN("S"),
        ORDINAL("TH"),
        SHIFT("V");

        private final String text;

        Field(String text) {
            this.text = text;
        }
    }

    /// One element of a template.
    ///
    /// @param field null for a literal character
    record Node(@Nullable Field field, boolean isLower, String text) {}

    enum SignPlace {
        NONE,
        BEFORE,
        AFTER
    }

    private static final long CACHED_BYTES_MAX = 2 << 20;
    private static final BoundedCache<String, NumberTemplate> CACHE =
            new BoundedCache<>(CACHED_BYTES_MAX);

    final List<Node> nodes = new CheckedList<>();

    /// The numbers of digits before the point, after the point, and after `V`.
    int before;

    int after;
    int shift;

    /// The positions of the first and the last `0` among the digits, counted from 1.
    int zeroStart;

    int zeroEnd;

    boolean hasPoint;
    boolean hasShift;
    boolean isFilled;
    boolean hasBrackets;
    boolean hasPlus;
    boolean hasMinus;
    boolean isRoman;
    boolean isExponential;
    boolean isBlank;

    /// The position of `S`, and the number of digits before it.
    SignPlace sign = SignPlace.NONE;

    int digitsBeforeSign;

    boolean hasCurrency;

    /// What `L` writes.
    char currency = ' ';

    private NumberTemplate() {}

    static NumberTemplate inDollars(String template) {
        var parsed = new NumberTemplate();
        parsed.parse(template);
        parsed.currency = '$';
        return parsed;
    }

    static NumberTemplate of(String template) {
        var known = CACHE.get(template);
        if (known == null) {
            known = new NumberTemplate();
            known.parse(template);

            CACHE.put(template, known);
        }
        return known;
    }

    boolean hasZero() {
        return zeroStart > 0;
    }

    private void parse(String template) {
        int at = 0;
        while (at < template.length()) {
            var field = field(template, at);
            if (field != null) {
                var text = template.substring(at, at + field.text.length());
                boolean isLower = Character.isLowerCase(text.charAt(0));
                add(field);
                nodes.add(new Node(field, isLower, text));
                at += text.length();
            } else if (template.charAt(at) == '"') {
                at = quoted(template, at + 1);
            } else {
                at = plain(template, template.startsWith("\\\"", at) ? at + 1 : at);
            }
        }
    }

    private static @Nullable Field field(String template, int at) {
        for (var field : Field.values()) {
            int length = field.text.length();
            boolean fits = template.regionMatches(true, at, field.text, 0, length);
            if (fits && isOneCase(template, at, at + length)) {
                return field;
            }
        }
        return null;
    }

    private static boolean isOneCase(String template, int from, int to) {
        boolean isUpper = Character.isUpperCase(template.charAt(from));
        for (int i = from + 1; i < to; i++) {
            if (Character.isUpperCase(template.charAt(i)) != isUpper) {
                return false;
            }
        }
        return true;
    }

    private int quoted(String template, int from) {
        int at = from;
        while (at < template.length()) {
            if (template.charAt(at) == '"') {
                return at + 1;
            }
            if (template.charAt(at) == '\\' && at + 1 < template.length()) {
                at++;
            }
            at = plain(template, at);
        }
        return at;
    }

    private int plain(String template, int at) {
        int end = at + Character.charCount(template.codePointAt(at));
        nodes.add(new Node(null, false, template.substring(at, end)));
        return end;
    }

    private void add(Field field) {
        if (isExponential && field != Field.EXPONENT) {
            throw SqlErrors.syntax("\"EEEE\" must be the last pattern used");
        }
        switch (field) {
            case NINE -> digit(false);
            case ZERO -> digit(true);
            case POINT, LOCAL_POINT -> {
                check(!hasPoint, "multiple decimal points");
                check(!hasShift, "cannot use \"V\" and decimal point together");
                hasPoint = true;
            }
            case SHIFT -> {
                check(!hasPoint, "cannot use \"V\" and decimal point together");
                hasShift = true;
            }
            case FILLED -> isFilled = true;
            case ROMAN -> isRoman = true;
            case BLANK -> isBlank = before == 0 && after == 0 && !hasZero();
            case EXPONENT -> exponent();
            case SIGN, MINUS, PLUS, PLUS_MINUS, BRACKETS -> sign(field);
            case CURRENCY -> hasCurrency = true;
            case COMMA, GROUP, CODE, ORDINAL, SPELLED -> {}
        }
    }

    private void digit(boolean isZero) {
        var name = isZero ? "0" : "9";
        check(!hasBrackets, "\"" + name + "\" must be ahead of \"PR\"");
        if (hasShift && !isZero) {
            shift++;
            return;
        }
        if (isZero && !hasZero() && !hasPoint) {
            zeroStart = before + 1;
        }
        if (hasPoint) {
            after++;
        } else {
            before++;
        }
        if (isZero) {
            zeroEnd = before + after;
        }
    }

    private void sign(Field field) {
        if (field == Field.SIGN) {
            check(sign == SignPlace.NONE, "cannot use \"S\" twice");
            check(
                    !hasPlus && !hasMinus && !hasBrackets,
                    "cannot use \"S\" and \"PL\"/\"MI\"/\"SG\"/\"PR\" together");
            sign = hasPoint ? SignPlace.AFTER : SignPlace.BEFORE;
            digitsBeforeSign = before;
            return;
        }
        if (field == Field.BRACKETS) {
            check(
                    sign == SignPlace.NONE && !hasPlus && !hasMinus,
                    "cannot use \"PR\" and \"S\"/\"PL\"/\"MI\"/\"SG\" together");
            hasBrackets = true;
            return;
        }
        check(sign == SignPlace.NONE, "cannot use \"S\" and \"" + field.text + "\" together");
        hasPlus |= field != Field.MINUS;
        hasMinus |= field != Field.PLUS;
    }

    private void exponent() {
        check(!isExponential, "cannot use \"EEEE\" twice");
        boolean isPlain =
                !isBlank
                        && !isFilled
                        && sign == SignPlace.NONE
                        && !hasBrackets
                        && !hasMinus
                        && !hasPlus
                        && !isRoman
                        && !hasShift;
        if (!isPlain) {
            throw SqlErrors.syntax("\"EEEE\" is incompatible with other formats")
                    .withDetail(
                            "\"EEEE\" may only be used together with digit and decimal point"
                                    + " patterns.");
        }
        isExponential = true;
    }

    private static void check(boolean isRight, String message) {
        if (!isRight) {
            throw SqlErrors.syntax(message);
        }
    }
}
