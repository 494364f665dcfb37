package dev.mainstay.sql.function;

import dev.mainstay.sql.kind.CastContext;
import dev.mainstay.sql.kind.CastMethod;
import dev.mainstay.sql.seed.Seed;
import dev.mainstay.sql.type.Oids;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// PostgreSQL's built-in casts.
public final class BuiltInCasts {

    /// Oids of two cast functions that PostgreSQL does not have, and whose oids it leaves unused.
    /// In PostgreSQL int4 and oid are binary-coercible; here one is an `Integer` and the other a
    /// `Long`.
    static final int INT4_TO_OID = 1;

    static final int OID_TO_INT4 = 2;

    private static final Map<Long, Cast> BUILT_IN = load();

    /// A row of `pg_cast`.
    ///
    /// @param function the oid of the conversion function, or 0
    public record Cast(
            int source, int target, int function, CastContext context, CastMethod method) {}

    private BuiltInCasts() {}

    public static @Nullable Cast of(int source, int target) {
        return BUILT_IN.get(key(source, target));
    }

    private static Map<Long, Cast> load() {
        var casts = new HashMap<Long, Cast>();
        for (var row : Seed.of("pg_cast").rows()) {
            int source = row.oid("castsource");
            int target = row.oid("casttarget");
            int function = row.oid("castfunc");
            CastMethod method = CastMethod.of(row.letter("castmethod"));
            if (method == CastMethod.BINARY && (source == Oids.INT4 || target == Oids.INT4)) {
                function = source == Oids.INT4 ? INT4_TO_OID : OID_TO_INT4;
                method = CastMethod.FUNCTION;
            }
            casts.put(
                    key(source, target),
                    new Cast(
                            source,
                            target,
                            function,
                            CastContext.of(row.letter("castcontext")),
                            method));
        }
        return casts;
    }

    private static long key(int source, int target) {
        return ((long) source << 32) | (target & 0xFFFF_FFFFL);
    }
}
