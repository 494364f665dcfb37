package dev.mainstay.sql.function;

import java.util.HashMap;
import java.util.Map;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;

/// Implementations by PostgreSQL's name for them: `prosrc` of `pg_proc`; for functions whose body
/// is SQL there, `#` and the oid; for aggregates the oid alone.
///
/// Each area registers its own in a class with a static `register(Builtins)`, which a [Library]
/// calls.
public final class Builtins {

    private static final Builtins ALL = all();

    private final Map<String, Fn> functions = new HashMap<>();
    private final Map<Integer, Aggregate> aggregates = new HashMap<>();
    private final Map<Integer, Aggregate> simpleAggregates = new HashMap<>();

    private Builtins() {}

    private static Builtins all() {
        var builtins = new Builtins();
        CodecFunctions.register(builtins);
        ComparisonFunctions.register(builtins);
        GeneralFunctions.register(builtins);
        HashFunctions.register(builtins);
        NameFunctions.register(builtins);
        var libraries = ServiceLoader.load(Library.class, Builtins.class.getClassLoader());
        libraries.forEach(library -> library.register(builtins));
        return builtins;
    }

    /// Functions of other packages, found as a service.
    public interface Library {
        void register(Builtins builtins);
    }

    public static @Nullable Fn function(String source) {
        return ALL.functions.get(source);
    }

    public static @Nullable Aggregate aggregate(int oid) {
        var aggregate = ALL.aggregates.get(oid);
        return aggregate == null ? ALL.simpleAggregates.get(oid) : aggregate;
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

    /// One that serves as long as nobody has a better one.
    public Builtins simpleAggregate(int oid, Aggregate aggregate) {
        simpleAggregates.put(oid, aggregate);
        return this;
    }

    private Builtins add(String source, Fn function) {
        if (functions.put(source, function) != null) {
            throw new IllegalStateException("two functions for " + source);
        }
        return this;
    }
}
