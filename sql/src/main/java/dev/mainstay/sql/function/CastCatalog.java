package dev.mainstay.sql.function;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.UserCast;
import dev.mainstay.sql.function.BuiltInCasts.Cast;
import org.jspecify.annotations.Nullable;

/// Looks up casts, both built-in and user-defined.
public final class CastCatalog {

    private CastCatalog() {}

    public static @Nullable Cast of(CatalogView catalog, int source, int target) {
        var builtIn = BuiltInCasts.of(source, target);
        // Overload resolution asks for many casts that do not exist.
        if (builtIn != null
                || !(boolean)
                        catalog.derived()
                                .computeIfAbsent(
                                        "has casts", _ -> !UserCast.all(catalog).isEmpty())) {
            return builtIn;
        }
        var own = UserCast.find(catalog, source, target);
        return own == null
                ? null
                : new Cast(source, target, own.function(), own.context(), own.method());
    }
}
