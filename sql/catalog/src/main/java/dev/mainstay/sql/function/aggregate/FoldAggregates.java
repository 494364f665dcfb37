package dev.mainstay.sql.function.aggregate;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.Aggregate;
import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.function.CollatedFunctions;
import dev.mainstay.sql.function.Fn;
import dev.mainstay.sql.function.Procedure;
import dev.mainstay.sql.seed.Seed;
import org.jspecify.annotations.Nullable;

/// Aggregates that fold their inputs with one binary function, such as `max`. The catalog names the
/// function.
final class FoldAggregates {

    private FoldAggregates() {}

    static void register(Builtins builtins) {
        for (var row : Seed.of("pg_aggregate").rows()) {
            int oid = row.oid("aggfnoid");
            boolean isFold =
                    row.oid("aggfinalfn") == 0
                            && row.optional("agginitval") == null
                            && BuiltInProcedures.get(row.oid("aggtransfn")).isStrict();
            if (isFold) {
                var forward = BuiltInProcedures.get(row.oid("aggtransfn"));
                int inverse = row.oid("aggminvtransfn");
                var backward = inverse == 0 ? "" : BuiltInProcedures.get(inverse).source();
                builtins.fallbackAggregate(
                        oid,
                        row.oid("aggsortop") != 0
                                ? call -> new Extreme(call, find(forward, call))
                                : call -> new State(call, find(forward, call), backward));
            }
        }
    }

    private static Fn.Two find(Procedure function, CallSite call) {
        return CollatedFunctions.implementation(function, call.collator())
                        instanceof Fn.Two collated
                ? collated
                : find(function.source());
    }

    private static Fn.Two find(String source) {
        if (Builtins.function(source) instanceof Fn.Two function) {
            return function;
        }
        throw SqlException.unsupported("function " + source);
    }

    /// The state of `min` and `max`.
    private static final class Extreme extends State implements Aggregate.Combinable {

        Extreme(CallSite call, Fn.Two forward) {
            super(call, forward, "");
        }

        @Override
        public @Nullable Object[] partial() {
            return new @Nullable Object[] {result()};
        }

        @Override
        public void combine(@Nullable Object[] partial) {
            if (partial[0] != null) {
                add(partial);
            }
        }
    }

    private static class State implements Aggregate.State {

        private final CallSite call;
        private final Fn.Two forward;
        private final String backward;
        private long count;
        private @Nullable Object value;

        State(CallSite call, Fn.Two forward, String backward) {
            this.call = call;
            this.forward = forward;
            this.backward = backward;
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            value = count++ == 0 ? arguments[0] : forward.call(call, value, arguments[0]);
        }

        @Override
        public @Nullable Object result() {
            return count == 0 ? null : value;
        }

        @Override
        public boolean remove(@Nullable Object[] arguments) {
            if (backward.isEmpty()) {
                return false;
            }
            count--;
            value = find(backward).call(call, value, arguments[0]);
            return true;
        }
    }
}
