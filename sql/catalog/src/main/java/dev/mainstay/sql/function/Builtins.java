package dev.mainstay.sql.function;

import dev.mainstay.sql.seed.Seed;
import java.util.HashMap;
import java.util.Map;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;

/// The registry of function implementations. The key is `pg_proc.prosrc`, the name of PostgreSQL's
/// C function. A function that PostgreSQL writes in SQL has `#` and its oid as the key, and an
/// aggregate has its oid.
///
/// Each area registers its functions in a class with a static `register(Builtins)`, which a
/// [Library] calls.
public final class Builtins {

    private static final Builtins ALL = all();

    private final Map<String, Fn> functions = new HashMap<>();
    private final Map<Integer, Aggregate> aggregates = new HashMap<>();
    private final Map<Integer, Aggregate> fallbackAggregates = new HashMap<>();

    private Builtins() {}

    private static Builtins all() {
        var builtins = new Builtins();
        CodecFunctions.register(builtins);
        ComparisonFunctions.register(builtins);
        GeneralFunctions.register(builtins);
        HashFunctions.register(builtins);
        InputChecks.register(builtins);
        NameFunctions.register(builtins);
        var libraries = ServiceLoader.load(Library.class, Builtins.class.getClassLoader());
        libraries.forEach(library -> library.register(builtins));
        return builtins;
    }

    /// Registers the functions of other packages. Found by `ServiceLoader`.
    public interface Library {
        void register(Builtins builtins);
    }

    public static @Nullable Fn function(String source) {
        return ALL.functions.get(source);
    }

    public static @Nullable Aggregate aggregate(int oid) {
        var aggregate = ALL.aggregates.get(oid);
        return aggregate == null ? ALL.fallbackAggregates.get(oid) : aggregate;
    }

    /// Returns the built-in aggregate that PostgreSQL makes of these two functions, or null.
    public static @Nullable Aggregate aggregateOf(int transition, int finalFunction) {
        return Seed.of("pg_aggregate").rows().stream()
                .filter(row ->
                        row.oid("aggtransfn") == transition
                                && row.oid("aggfinalfn") == finalFunction
                                && row.letter("aggkind") == 'n')
                .findFirst()
                .map(row -> aggregate(row.oid("aggfnoid")))
                .orElse(null);
    }

    public Builtins zero(String source, Fn.Zero function) {
        return add(source, function);
    }

    public Builtins one(String source, Fn.One function) {
        return add(source, function);
    }

    public Builtins two(String source, Fn.Two function) {
        return add(source, function);
    }

    public Builtins many(String source, Fn.Many function) {
        return add(source, function);
    }

    public Builtins rows(String source, Fn.Rows function) {
        return add(source, function);
    }

    public Builtins aggregate(int oid, Aggregate aggregate) {
        if (aggregates.put(oid, aggregate) != null) {
            throw new IllegalStateException("two aggregates for " + oid);
        }
        return this;
    }

    /// Registers a fallback, which is used only if no other aggregate is registered for the oid.
    public Builtins fallbackAggregate(int oid, Aggregate aggregate) {
        fallbackAggregates.put(oid, aggregate);
        return this;
    }

    private Builtins add(String source, Fn function) {
        if (functions.put(source, function) != null) {
            throw new IllegalStateException("two functions for " + source);
        }
        return this;
    }
}
