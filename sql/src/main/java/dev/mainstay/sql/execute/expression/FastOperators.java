package dev.mainstay.sql.execute.expression;

import dev.mainstay.sql.execute.Evaluator;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The hottest operators, without the detour over a function object: comparisons and arithmetic of
/// whole numbers, dates and timestamps, and equality of texts.
final class FastOperators {

    private static final Map<String, Maker> MAKERS = makers();

    @FunctionalInterface
    private interface Maker {
        Evaluator make(Evaluator a, Evaluator b);
    }

    private FastOperators() {}

    /// @param source the function's name in C, as `int4eq`
    static @Nullable Evaluator of(String source, Evaluator a, Evaluator b) {
        var maker = MAKERS.get(source);
        return maker == null ? null : maker.make(a, b);
    }

    private static Map<String, Maker> makers() {
        var makers = new HashMap<String, Maker>();
        for (var suffix : new String[] {"lt", "eq", "gt", "le", "ge", "ne"}) {
            int accepted = accepted(suffix);
            for (var type : new String[] {"int4", "date_"}) {
                makers.put(type + suffix, (a, b) -> ComparisonEvaluators.ints(a, b, accepted));
            }
            for (var type : new String[] {"int8", "oid", "timestamp_", "time_"}) {
                makers.put(type + suffix, (a, b) -> ComparisonEvaluators.longs(a, b, accepted));
            }
            for (var types : new String[] {"2", "24", "42", "28", "82", "48", "84"}) {
                makers.put(
                        "int" + types + suffix,
                        (a, b) -> ComparisonEvaluators.numbers(a, b, accepted));
            }
        }
        for (var type : new String[] {"text", "name", "nametext", "textname", "char"}) {
            makers.put(type + "eq", (a, b) -> ComparisonEvaluators.texts(a, b, true));
            makers.put(type + "ne", (a, b) -> ComparisonEvaluators.texts(a, b, false));
        }
        makers.put("int4pl", IntegerArithmetic.Add::new);
        makers.put("int4mi", IntegerArithmetic.Subtract::new);
        makers.put("int4mul", IntegerArithmetic.Multiply::new);
        for (var types : new String[] {"8", "48", "84", "28", "82"}) {
            makers.put("int" + types + "pl", IntegerArithmetic.AddLong::new);
            makers.put("int" + types + "mi", IntegerArithmetic.SubtractLong::new);
            makers.put("int" + types + "mul", IntegerArithmetic.MultiplyLong::new);
        }
        return makers;
    }

    /// Which outcomes of a comparison make the operator true: bit 0 less, bit 1 equal, bit 2
    /// greater.
    private static int accepted(String suffix) {
        return switch (suffix) {
            case "lt" -> 0b001;
            case "eq" -> 0b010;
            case "le" -> 0b011;
            case "gt" -> 0b100;
            case "ne" -> 0b101;
            case "ge" -> 0b110;
            default -> throw new AssertionError(suffix);
        };
    }
}
