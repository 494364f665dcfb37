package dev.mainstay.sql.function;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.UserCast;
import dev.mainstay.sql.function.BuiltInCasts.Cast;
import dev.mainstay.sql.kind.CastMethod;
import org.jspecify.annotations.Nullable;

/// Looks up casts, both built-in and user-defined.
public final class CastCatalog {

    private CastCatalog() {}

    /// Returns whether PostgreSQL casts one type to another without changing the stored value.
    public static boolean isBinaryInPostgres(CatalogView catalog, int source, int target) {
        var cast = of(catalog, source, target);
        return cast != null
                && (cast.method() == CastMethod.BINARY
                        || cast.function() == BuiltInCasts.INT4_TO_OID
                        || cast.function() == BuiltInCasts.OID_TO_INT4);
    }

    public static @Nullable Cast of(CatalogView catalog, int source, int target) {
        var cast = withoutNewer(catalog, source, target);
        var newer = cast == null ? NewerCast.find(source, target) : null;
        return newer == null ? cast : newer.definition();
    }

    /// Returns a cast of PostgreSQL 15, of an extension or of a user. DDL knows only these.
    public static @Nullable Cast withoutNewer(CatalogView catalog, int source, int target) {
        var builtIn = BuiltInCasts.of(source, target);
        // Overload resolution asks for many casts that do not exist.
        if (builtIn != null
                || catalog.derived("has no casts", () -> UserCast.all(catalog).isEmpty())) {
            return builtIn;
        }
        var own = UserCast.find(catalog, source, target);
        return own == null
                ? null
                : new Cast(source, target, own.function(), own.context(), own.method());
    }
}
