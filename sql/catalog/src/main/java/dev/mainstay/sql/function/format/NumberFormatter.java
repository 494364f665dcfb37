package dev.mainstay.sql.function.format;

import dev.mainstay.sql.function.format.NumberTemplate.Node;
import dev.mainstay.sql.function.format.NumberTemplate.SignPlace;
import java.util.Locale;

/// Formats a number by a `to_char` template. Each value needs a new instance.
final class NumberFormatter {

    private static final int ROMAN_WIDTH = 15;
    private static final int NONE = -1;

    private final NumberTemplate template;
    private final String digits;
    private final boolean isNegative;

    /// The number of leading digit positions that the number does not fill.
    private final int blanks;

    private final StringBuilder out = new StringBuilder();
    private final SignPlace signPlace;
    private final boolean hasBrackets;

    /// The index of the last digit that `FM` keeps, or [#NONE].
    private final int lastRelevant;

    private final int lastPlace;
    private int place;
    private int at;
    private boolean isSignWritten;
    private boolean isInside;

    /// The length to which the output is cut if the template asks for more digits than the number
    /// has.
    private int cut = Integer.MAX_VALUE;

    /// @param before the template's digits before the point, including those shifted by `V`
    /// @param after the digits after the point
    NumberFormatter(
            NumberTemplate template, String digits, boolean isNegative, int before, int after) {
        this.template = template;
        this.digits = digits;
        this.isNegative = isNegative;
        int point = digits.indexOf('.');
        blanks = Math.max(0, before - (point < 0 ? digits.length() : point));
        hasBrackets = template.hasBrackets && (isNegative || !template.isFilled);
        isSignWritten =
                (template.hasPlus || template.hasMinus)
                        ? template.hasMinus
                        : !isNegative && template.isFilled && template.sign == SignPlace.NONE;
        boolean isAtEnd = template.sign == SignPlace.BEFORE && before == template.digitsBeforeSign;
        signPlace = isAtEnd ? SignPlace.AFTER : template.sign;
        lastRelevant = template.isFilled && template.hasPoint ? lastRelevant(point) : NONE;
        int count = before + after - 1 + (!isSignWritten && blanks == 0 ? 1 : 0);
        lastPlace = count + (blanks > 0 ? 1 : 0) + (template.hasPoint ? 1 : 0);
    }

    private int lastRelevant(int point) {
        if (point < 0) {
            return NONE;
        }
        int last = digits.length() - 1;
        while (last > point && digits.charAt(last) == '0') {
            last--;
        }
        if (template.zeroEnd > blanks) {
            last = Math.max(last, Math.min(digits.length() - 1, template.zeroEnd - blanks));
        }
        return last;
    }

    static String roman(NumberTemplate template, String roman) {
        var out = new StringBuilder();
        for (var node : template.nodes) {
            if (node.field() == NumberTemplate.Field.ROMAN) {
                if (!template.isFilled) {
                    out.repeat(' ', Math.max(0, ROMAN_WIDTH - roman.length()));
                }
                out.append(node.isLower() ? roman.toLowerCase(Locale.ROOT) : roman);
            } else if (node.field() == null) {
                out.append(node.text());
            }
        }
        return out.toString();
    }

    String format() {
        for (var node : template.nodes) {
            if (node.field() == null) {
                out.append(node.text());
            } else {
                field(node, node.field());
            }
        }
        out.setLength(Math.min(cut, out.length()));
        return out.toString();
    }

    private void field(Node node, NumberTemplate.Field field) {
        switch (field) {
            case NINE, ZERO, POINT, LOCAL_POINT -> digit(field == NumberTemplate.Field.ZERO);
            case COMMA, GROUP -> {
                if (isInside) {
                    out.append(',');
                } else {
                    blank();
                }
            }
            case CURRENCY -> out.append(template.currency);
            case ORDINAL -> {
                if (digits.charAt(0) != '#' && !isNegative && !template.hasPoint) {
                    var ending = CalendarNames.ordinal(digits);
                    out.append(node.isLower() ? ending : ending.toUpperCase(Locale.ROOT));
                }
            }
            case MINUS -> signOr(isNegative, '-');
            case PLUS -> signOr(!isNegative, '+');
            case PLUS_MINUS -> out.append(isNegative ? '-' : '+');
            case BLANK, CODE, EXPONENT, FILLED, BRACKETS, ROMAN, SPELLED, SIGN, SHIFT -> {}
        }
    }

    private void signOr(boolean isThere, char sign) {
        if (isThere) {
            out.append(sign);
        } else {
            blank();
        }
    }

    private void blank() {
        if (!template.isFilled) {
            out.append(' ');
        }
    }

    /// Returns true at a lone zero before the point, which is omitted: the template `9.9` writes
    /// `.5`.
    private boolean isBareZero() {
        return !template.hasZero() && at == 0 && digits.charAt(0) == '0' && template.after != 0;
    }

    private boolean endsWithPoint() {
        return lastRelevant >= 0 && digits.charAt(lastRelevant) == '.';
    }

    private void digit(boolean isZero) {
        isInside = false;
        int zeroStart = template.zeroStart - 1;
        boolean isZeroPlace = template.hasZero() && zeroStart <= place;
        if (!isSignWritten
                && (place >= blanks || (template.hasZero() && zeroStart == place))
                && (!isBareZero() || endsWithPoint())) {
            sign();
        }
        if (place < blanks && !isZeroPlace) {
            blank();
        } else if (place < blanks) {
            out.append('0');
            isInside = true;
        } else {
            next(isZero);
        }
        int end = lastRelevant >= 0 && lastRelevant == at ? place : lastPlace;
        if (place + 1 == end) {
            closing();
        }
        place++;
    }

    private void next(boolean isZero) {
        if (at < digits.length() && digits.charAt(at) == '.') {
            out.append('.');
        } else if (lastRelevant >= 0 && at > lastRelevant && !isZero) {
            // A zero that FM drops.
        } else if (isBareZero()) {
            if (!template.isFilled) {
                out.append(' ');
            } else if (endsWithPoint()) {
                out.append('0');
            }
        } else if (at < digits.length()) {
            out.append(digits.charAt(at));
            isInside = true;
        } else {
            cut = Math.min(cut, out.length());
            isInside = true;
        }
        if (at < digits.length()) {
            at++;
        }
    }

    private void sign() {
        if (signPlace != SignPlace.NONE) {
            if (signPlace == SignPlace.BEFORE) {
                out.append(isNegative ? '-' : '+');
                isSignWritten = true;
            }
            return;
        }
        if (hasBrackets) {
            out.append(isNegative ? '<' : ' ');
        } else if (isNegative) {
            out.append('-');
        } else {
            blank();
        }
        isSignWritten = true;
    }

    private void closing() {
        if (isSignWritten && hasBrackets) {
            out.append(isNegative ? '>' : ' ');
        } else if (signPlace == SignPlace.AFTER) {
            out.append(isNegative ? '-' : '+');
        }
    }
}
