package dev.mainstay.sql.analyze;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.seed.Seed;
import dev.mainstay.sql.type.IdentifierQuoting;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Looks up the built-in collations.
public final class Collations {

    private static final Map<String, Integer> BY_NAME = new HashMap<>();

    static {
        for (var row : Seed.of("pg_collation").rows()) {
            BY_NAME.put(row.text("collname"), row.oid("oid"));
        }
    }

    private Collations() {}

    /// Returns the oid of a collation. Throws 42704 if there is none.
    public static int find(List<String> name, CatalogView catalog, int location) {
        var qualified = QualifiedName.of(name, catalog);
        var schema = qualified.schema();
        var oid = BY_NAME.get(qualified.name());
        if (oid == null || (schema != null && !schema.equals("pg_catalog"))) {
            throw new SqlException(
                            SqlState.UNDEFINED_OBJECT,
                            "collation \""
                                    + String.join(".", name)
                                    + "\" for encoding \"UTF8\" does not exist")
                    .at(location);
        }
        return oid;
    }

    /// Returns the quoted name of a collation, or null if there is none.
    static @Nullable String name(int oid) {
        for (var entry : BY_NAME.entrySet()) {
            if (entry.getValue() == oid) {
                return IdentifierQuoting.quote(entry.getKey());
            }
        }
        return null;
    }
}
