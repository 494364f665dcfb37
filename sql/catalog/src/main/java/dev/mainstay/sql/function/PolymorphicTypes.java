package dev.mainstay.sql.function;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.RangeTypes;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.type.MultirangeCodec;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.RangeCodec;
import dev.mainstay.sql.type.TypeNames;
import java.util.List;
import java.util.Objects;

/// Resolves a polymorphic type from the arguments of a call that the analyzer has accepted: the
/// type of an OUT parameter, or of an aggregate's state. PostgreSQL:
/// `resolve_polymorphic_argtypes`.
public final class PolymorphicTypes {

    /// The two families. Each lists its element, array, range, multirange and other element types.
    private static final List<List<Integer>> FAMILIES =
            List.of(
                    List.of(
                            Oids.ANYELEMENT,
                            Oids.ANYARRAY,
                            Oids.ANYRANGE,
                            Oids.ANYMULTIRANGE,
                            Oids.ANYNONARRAY,
                            Oids.ANYENUM),
                    List.of(
                            Oids.ANYCOMPATIBLE,
                            Oids.ANYCOMPATIBLEARRAY,
                            Oids.ANYCOMPATIBLERANGE,
                            Oids.ANYCOMPATIBLEMULTIRANGE,
                            Oids.ANYCOMPATIBLENONARRAY));

    private static final int ARRAY = 1;
    private static final int RANGE = 2;
    private static final int MULTIRANGE = 3;

    private PolymorphicTypes() {}

    /// Returns whether both types are polymorphic, and of the same family.
    public static boolean areRelated(int a, int b) {
        return FAMILIES.stream().anyMatch(family -> family.contains(a) && family.contains(b));
    }

    /// Returns the type that `wanted` stands for in a call, which is `wanted` unless it is
    /// polymorphic.
    ///
    /// @param declared the function's input types
    /// @param actual the types of the call's arguments
    public static int resolve(
            int wanted, List<Integer> declared, List<PgType> actual, CatalogView catalog) {
        var family = FAMILIES.stream().filter(one -> one.contains(wanted)).findAny().orElse(null);
        if (family == null) {
            return wanted;
        }
        if (declared.contains(wanted)) {
            return actual.get(declared.indexOf(wanted)).oid();
        }
        PgType element = null;
        PgType range = null;
        for (int i = 0; i < declared.size(); i++) {
            int place = family.indexOf(declared.get(i));
            var type = actual.get(i);
            if (place == RANGE || place == MULTIRANGE) {
                range = type.codec() instanceof MultirangeCodec ranges ? ranges.range() : type;
                element = ((RangeCodec) range.codec()).element();
            } else if (place >= 0) {
                element = place == ARRAY ? catalog.type(type.element()) : type;
            }
        }
        if (element == null) {
            throw SqlErrors.typeMismatch("cannot determine element type of \"anyarray\" argument");
        }
        return switch (family.indexOf(wanted)) {
            case ARRAY -> arrayOf(element);
            case RANGE -> Objects.requireNonNull(range).oid();
            case MULTIRANGE ->
                    RangeTypes.multirangeOf(Objects.requireNonNull(range).oid(), catalog);
            default -> element.oid();
        };
    }

    private static int arrayOf(PgType element) {
        if (element.array() == 0) {
            throw ObjectErrors.noArrayType(TypeNames.format(element));
        }
        return element.array();
    }
}
