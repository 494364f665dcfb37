package dev.mainstay.sql.type;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads the text of a cube: `1, 2`, `(1, 2)`, `(1, 2),(3, 4)` or `[(1, 2),(3, 4)]`.
final class CubeParser {

    private static final Pattern TOKEN =
            Pattern.compile(
                    "(?is)\\s*+(([-+]?(?:(?:\\d++\\.?\\d*+|\\.\\d++)(?:e[-+]?\\d++)?"
                            + "|inf(?:inity)?)|nan)|.|)");

    private final Matcher token;

    private CubeParser(String text) {
        token = TOKEN.matcher(text);
        advance();
    }

    static Cube parse(String text) {
        return new CubeParser(text).cube();
    }

    private Cube cube() {
        boolean hasBrackets = accept("[");
        var first = hasBrackets || is("(") ? corner() : numbers();
        var second = first;
        if (hasBrackets || is(",")) {
            expect(",");
            second = corner();
        }
        if (hasBrackets) {
            expect("]");
        }
        if (first.size() != second.size()) {
            throw invalid(
                    "Different point dimensions in (%s) and (%s)."
                            .formatted(String.join(",", first), String.join(",", second)));
        }
        expect("");
        return new Cube(values(first), values(second));
    }

    private static double[] values(List<String> numbers) {
        return numbers.stream().mapToDouble(FloatText::readDouble).toArray();
    }

    private List<String> corner() {
        expect("(");
        var numbers = is(")") ? List.<String>of() : numbers();
        expect(")");
        return numbers;
    }

    private List<String> numbers() {
        var numbers = new CheckedList<String>();
        do {
            var number = token.group(2);
            if (number == null) {
                throw syntaxError();
            }
            if (numbers.size() == Cube.DIMENSIONS_MAX) {
                throw invalid("A cube cannot have more than 100 dimensions.");
            }
            numbers.add(number);
            advance();
        } while (accept(","));
        return numbers;
    }

    private void advance() {
        var _ = token.find();
    }

    private boolean is(String sign) {
        return sign.equals(token.group(1));
    }

    private boolean accept(String sign) {
        boolean isThere = is(sign);
        if (isThere) {
            advance();
        }
        return isThere;
    }

    private void expect(String sign) {
        if (!accept(sign)) {
            throw syntaxError();
        }
    }

    private SqlException syntaxError() {
        return invalid(
                is("")
                        ? "syntax error at end of input"
                        : "syntax error at or near \"" + token.group(1) + "\"");
    }

    private static SqlException invalid(String detail) {
        return SqlErrors.invalidText("invalid input syntax for cube").withDetail(detail);
    }
}
