package dev.mainstay.sql.catalog;

import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.seed.Seed;
import dev.mainstay.sql.type.MultirangeCodec;
import dev.mainstay.sql.type.RangeCodec;
import java.util.Map;
import java.util.stream.Collectors;

/// Maps between range types, their element types and their multirange types. Lookups return 0 for
/// other types.
public final class RangeTypes {

    private static final Map<Integer, Integer> BUILT_IN_MULTIRANGES =
            Seed.of("pg_range").rows().stream()
                    .collect(
                            Collectors.toUnmodifiableMap(
                                    row -> row.oid("rngtypid"), row -> row.oid("rngmultitypid")));

    private RangeTypes() {}

    public static int elementOf(int range, CatalogView catalog) {
        var type = catalog.type(range);
        return type != null && type.codec() instanceof RangeCodec codec ? codec.element().oid() : 0;
    }

    public static int rangeOf(int multirange, CatalogView catalog) {
        var type = catalog.type(multirange);
        return type != null && type.codec() instanceof MultirangeCodec codec
                ? codec.range().oid()
                : 0;
    }

    public static int multirangeOf(int range, CatalogView catalog) {
        if (catalog.userType(range) != null) {
            for (var object : catalog.mentioning(range)) {
                if (object instanceof UserType type
                        && type.kind() == TypeKind.MULTIRANGE
                        && type.base() == range) {
                    return type.oid();
                }
            }
        }
        return BUILT_IN_MULTIRANGES.getOrDefault(range, 0);
    }
}
