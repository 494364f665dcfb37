package dev.mainstay.sql.catalog;

import dev.mainstay.sql.kind.CastContext;
import dev.mainstay.sql.kind.CastMethod;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A user-defined cast; a row of `pg_cast`. Its key is its pair of types, so there is only one for
/// each pair.
///
/// @param function 0 unless `method` is FUNCTION
public record UserCast(
        int oid, int source, int target, int function, CastContext context, CastMethod method)
        implements CatalogObject {

    public static @Nullable UserCast find(CatalogView catalog, int source, int target) {
        return (UserCast) catalog.object(key(source, target));
    }

    /// Returns whether a function is defined by `argument::text`, and a user has created that cast
    /// for an argument's type. The functions are those of `||`, `quote_literal` and
    /// `quote_nullable`.
    public static boolean isImpliedBy(CatalogView catalog, int function, int argumentType) {
        return switch (function) {
            case 1285, 1290, 2003, 2004 ->
                    find(catalog, catalog.baseOid(argumentType), Oids.TEXT) != null;
            default -> false;
        };
    }

    public static Key key(int source, int target) {
        return CatalogKeys.object(CatalogPrefix.CAST, source, target);
    }

    public static @Nullable UserCast find(CatalogView catalog, int oid) {
        for (var object : catalog.mentioning(oid)) {
            if (object instanceof UserCast cast && cast.oid == oid) {
                return cast;
            }
        }
        return null;
    }

    public static List<UserCast> all(CatalogView catalog) {
        return catalog.objects(CatalogPrefix.CAST).stream().map(UserCast.class::cast).toList();
    }

    public ObjectAddress address() {
        return new ObjectAddress(BuiltInObjects.CLASS_CAST, oid, 0);
    }

    @Override
    public Key key() {
        return key(source, target);
    }

    void write(CatalogFieldWriter to) {
        to.number(oid)
                .number(source)
                .number(target)
                .number(function)
                .letter(context.letter())
                .letter(method.letter());
    }

    static UserCast read(CatalogFieldReader from) {
        return new UserCast(
                from.number(),
                from.number(),
                from.number(),
                from.number(),
                CastContext.of(from.letter()),
                CastMethod.of(from.letter()));
    }
}
