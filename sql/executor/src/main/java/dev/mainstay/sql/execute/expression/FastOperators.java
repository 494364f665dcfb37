package dev.mainstay.sql.execute.expression;

import dev.mainstay.sql.execute.Evaluator;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Specialized evaluators for the hottest operators, which skip the function object: comparisons of
/// integers, dates and timestamps, integer arithmetic, and equality of texts.
final class FastOperators {

    private static final Map<String, Factory> FACTORIES = factories();

    @FunctionalInterface
    private interface Factory {
        Evaluator make(Evaluator a, Evaluator b);
    }

    private FastOperators() {}

    /// @param source the function's `prosrc` in PostgreSQL, such as `int4eq`
    static @Nullable Evaluator of(String source, Evaluator a, Evaluator b) {
        var factory = FACTORIES.get(source);
        return factory == null ? null : factory.make(a, b);
    }

    private static Map<String, Factory> factories() {
        var factories = new HashMap<String, Factory>();
        for (var suffix : new String[] {"lt", "eq", "gt", "le", "ge", "ne"}) {
            int accepted = accepted(suffix);
            for (var type : new String[] {"int4", "date_"}) {
                factories.put(type + suffix, (a, b) -> ComparisonEvaluators.ints(a, b, accepted));
            }
            for (var type : new String[] {"int8", "oid", "timestamp_", "time_"}) {
                factories.put(type + suffix, (a, b) -> ComparisonEvaluators.longs(a, b, accepted));
            }
            for (var types : new String[] {"2", "24", "42", "28", "82", "48", "84"}) {
                factories.put(
                        "int" + types + suffix,
                        (a, b) -> ComparisonEvaluators.numbers(a, b, accepted));
            }
        }
        for (var type : new String[] {"text", "name", "nametext", "textname", "char"}) {
            factories.put(type + "eq", (a, b) -> ComparisonEvaluators.texts(a, b, true));
            factories.put(type + "ne", (a, b) -> ComparisonEvaluators.texts(a, b, false));
        }
        factories.put("int4pl", IntegerArithmetic.Add::new);
        factories.put("int4mi", IntegerArithmetic.Subtract::new);
        factories.put("int4mul", IntegerArithmetic.Multiply::new);
        for (var types : new String[] {"8", "48", "84", "28", "82"}) {
            factories.put("int" + types + "pl", IntegerArithmetic.AddLong::new);
            factories.put("int" + types + "mi", IntegerArithmetic.SubtractLong::new);
            factories.put("int" + types + "mul", IntegerArithmetic.MultiplyLong::new);
        }
        return factories;
    }

    /// Returns the outcomes that make a comparison true: bit 0 less, bit 1 equal, bit 2 greater.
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
