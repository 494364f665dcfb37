package dev.mainstay.sql.system;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.UserType;
import dev.mainstay.sql.seed.Seed;
import dev.mainstay.sql.type.PgType;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A type's storage properties as PostgreSQL's `pg_type` reports them. Clients read them; the
/// stored format here does not use them.
public record TypeStorage(int length, boolean isByValue, char align, char storage, int collation) {

    private static final TypeStorage ENUM = new TypeStorage(4, true, 'i', 'p', 0);
    private static final TypeStorage COMPOSITE = new TypeStorage(-1, false, 'd', 'x', 0);

    private static final Map<Integer, Seed.Row> SEEDS = new HashMap<>();
    private static final Map<Integer, TypeStorage> BUILT_IN = new HashMap<>();

    static {
        for (var row : Seed.of("pg_type").rows()) {
            SEEDS.put(row.oid("oid"), row);
            BUILT_IN.put(
                    row.oid("oid"),
                    new TypeStorage(
                            Integer.parseInt(row.text("typlen")),
                            row.isTrue("typbyval"),
                            row.letter("typalign"),
                            row.letter("typstorage"),
                            row.oid("typcollation")));
        }
    }

    /// Returns the `pg_type` seed row of a built-in type.
    static Seed.@Nullable Row seed(int type) {
        return SEEDS.get(type);
    }

    public static TypeStorage of(int type, CatalogView catalog) {
        var known = BUILT_IN.get(type);
        if (known != null) {
            return known;
        }
        var other = catalog.type(type);
        return other == null ? COMPOSITE : of(other, catalog);
    }

    private static TypeStorage of(PgType type, CatalogView catalog) {
        if (type.isArray()) {
            var element = of(type.element(), catalog);
            char align = element.align == 'd' ? 'd' : 'i';
            return new TypeStorage(-1, false, align, 'x', element.collation);
        }
        UserType own = catalog.userType(type.oid());
        return switch (type.kind()) {
            case ENUM -> ENUM;
            case DOMAIN -> {
                var base = of(type.base(), catalog);
                int collation = own == null ? base.collation : own.collation();
                yield new TypeStorage(
                        base.length, base.isByValue, base.align, base.storage, collation);
            }
            case RANGE, MULTIRANGE -> {
                char align = of(Objects.requireNonNull(own).base(), catalog).align;
                yield new TypeStorage(-1, false, align == 'd' ? 'd' : 'i', 'x', 0);
            }
            default -> COMPOSITE;
        };
    }
}
