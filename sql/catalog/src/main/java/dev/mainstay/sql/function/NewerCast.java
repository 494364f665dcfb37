package dev.mainstay.sql.function;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.ObjectAddress;
import dev.mainstay.sql.function.BuiltInCasts.Cast;
import dev.mainstay.sql.kind.CastContext;
import dev.mainstay.sql.kind.CastMethod;
import dev.mainstay.sql.type.Oids;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An explicit built-in cast that PostgreSQL 15 lacks. It yields to a user's cast between the same
/// types. Definitions of releases 0.4 and 0.5 may have a reference to its oid.
public record NewerCast(int oid, int source, int target, int function) {

    public static final List<NewerCast> ALL =
            List.of(
                    new NewerCast(10229, Oids.INT2, Oids.BYTEA, 6367),
                    new NewerCast(10230, Oids.INT4, Oids.BYTEA, 6368),
                    new NewerCast(10231, Oids.INT8, Oids.BYTEA, 6369),
                    new NewerCast(10232, Oids.BYTEA, Oids.INT2, 6370),
                    new NewerCast(10233, Oids.BYTEA, Oids.INT4, 6371),
                    new NewerCast(10234, Oids.BYTEA, Oids.INT8, 6372));

    public static @Nullable NewerCast find(int source, int target) {
        if (source != Oids.BYTEA && target != Oids.BYTEA) {
            return null;
        }
        for (var cast : ALL) {
            if (cast.source == source && cast.target == target) {
                return cast;
            }
        }
        return null;
    }

    public static boolean isAt(ObjectAddress address) {
        return address.catalog() == BuiltInObjects.CLASS_CAST
                && ALL.stream().anyMatch(cast -> cast.oid == address.object());
    }

    Cast definition() {
        return new Cast(source, target, function, CastContext.EXPLICIT, CastMethod.FUNCTION);
    }
}
