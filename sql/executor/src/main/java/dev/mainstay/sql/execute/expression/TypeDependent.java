package dev.mainstay.sql.execute.expression;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.type.PgType;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A call or cast that may print or parse values of user-defined types. It is built again when the
/// catalog changes under an open query, so that it uses the current enum labels and attributes.
final class TypeDependent implements Evaluator {

    @FunctionalInterface
    interface Builder {

        /// @param current returns the definition to use for a type
        Evaluator build(UnaryOperator<PgType> current, Evaluator[] arguments);
    }

    private final Env env;
    private final Evaluator[] arguments;
    private final Builder builder;
    private long epoch;
    private Evaluator built;

    private TypeDependent(Execution execution, Evaluator[] arguments, Builder builder) {
        env = execution.env();
        this.arguments = arguments;
        this.builder = builder;
        epoch = execution.catalog().epoch();
        built = builder.build(UnaryOperator.identity(), arguments);
    }

    /// @param types the types that the expression may print or parse
    static Evaluator of(
            List<PgType> types, Evaluator[] arguments, Execution execution, Builder builder) {
        for (var type : types) {
            if (CurrentTypes.canChange(type)) {
                return new TypeDependent(execution, arguments, builder);
            }
        }
        return builder.build(UnaryOperator.identity(), arguments);
    }

    @Override
    public @Nullable Object value(@Nullable Object[] left, @Nullable Object[] right) {
        var catalog = env.catalog();
        if (catalog.epoch() != epoch) {
            epoch = catalog.epoch();
            var types = new CurrentTypes(catalog);
            var converted = new Evaluator[arguments.length];
            for (int i = 0; i < converted.length; i++) {
                var argument = arguments[i];
                converted[i] = (a, b) -> types.value(argument.value(a, b));
            }
            built = builder.build(types::type, converted);
        }
        return built.value(left, right);
    }
}
