package dev.mainstay.sql.type.json.path;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;
import dev.mainstay.sql.type.json.path.JsonPath.Conversion;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/// Parses the methods of jsonpath that convert to an SQL type.
final class ConversionParser {

    private ConversionParser() {}

    /// Parses the parentheses after a method's name, which is in lower case.
    static Conversion read(PathLexer lexer, String name) {
        var target =
                Arrays.stream(Conversion.Target.values())
                        .filter(known -> known.name().toLowerCase(Locale.ROOT).equals(name))
                        .findFirst()
                        .orElseThrow(lexer::syntaxError);
        var arguments = new CheckedList<Integer>();
        lexer.next();
        while (!lexer.is(")")) {
            if (arguments.size() == target.maxArguments
                    || (!arguments.isEmpty() && !accept(lexer, ","))) {
                throw lexer.syntaxError();
            }
            boolean isNegative =
                    target == Conversion.Target.DECIMAL
                            && !accept(lexer, "+")
                            && accept(lexer, "-");
            if (lexer.kind() != PathLexer.Kind.INTEGER) {
                throw lexer.syntaxError();
            }
            var digits = (isNegative ? "-" : "") + lexer.text();
            arguments.add((int) Types.get(Oids.INT4).codec().parse(digits, -1, Formats.DEFAULT));
            lexer.next();
        }
        lexer.next();
        return new Conversion(target, List.copyOf(arguments));
    }

    private static boolean accept(PathLexer lexer, String symbol) {
        boolean isThere = lexer.is(symbol);
        if (isThere) {
            lexer.next();
        }
        return isThere;
    }
}
