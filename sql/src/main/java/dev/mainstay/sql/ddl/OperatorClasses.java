package dev.mainstay.sql.ddl;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.BuiltInCasts;
import dev.mainstay.sql.kind.CastContext;
import dev.mainstay.sql.kind.CastMethod;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.seed.Seed;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.TypeNames;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Looks up the btree operator classes, which define how an index orders a type.
final class OperatorClasses {

    private static final int BTREE = 403;

    private static final Map<Integer, Integer> DEFAULTS = new HashMap<>();
    private static final Map<String, Integer> NAMES = new HashMap<>();

    private static final Map<Integer, Seed.Row> ROWS = new HashMap<>();

    static {
        for (var row : Seed.of("pg_opclass").rows()) {
            if (row.oid("opcmethod") == BTREE) {
                NAMES.put(row.text("opcname"), row.oid("oid"));
                ROWS.put(row.oid("oid"), row);
                if (row.isTrue("opcdefault")) {
                    DEFAULTS.put(row.oid("opcintype"), row.oid("oid"));
                }
            }
        }
    }

    private OperatorClasses() {}

    /// Returns a type's default class. Throws 42704 if it has none, like json.
    static int of(int oid, CatalogView catalog) {
        var type = base(oid, catalog);
        if (type != null) {
            var found = DEFAULTS.get(ordered(type));
            if (found != null) {
                return found;
            }
        }
        var name = type == null ? "???" : TypeNames.format(type);
        throw new SqlException(
                        SqlState.UNDEFINED_OBJECT,
                        "data type "
                                + name
                                + " has no default operator class for access method \"btree\"")
                .withHint(
                        "You must specify an operator class for the index or define a default"
                                + " operator class for the data type.");
    }

    private static @Nullable PgType base(int oid, CatalogView catalog) {
        var type = catalog.type(oid);
        return type != null && type.kind() == TypeKind.DOMAIN ? base(type.base(), catalog) : type;
    }

    /// Returns the class if it accepts the type, or throws 42804.
    static int checked(int operatorClass, int oid, CatalogView catalog) {
        var row = Objects.requireNonNull(ROWS.get(operatorClass));
        var type = Objects.requireNonNull(base(oid, catalog));
        int input = row.oid("opcintype");
        var cast = BuiltInCasts.of(type.oid(), input);
        if (type.oid() == input
                || ordered(type) == input
                || (cast != null
                        && cast.method() == CastMethod.BINARY
                        && cast.context() == CastContext.IMPLICIT)) {
            return operatorClass;
        }
        throw new SqlException(
                SqlState.DATATYPE_MISMATCH,
                "operator class \"%s\" does not accept data type %s"
                        .formatted(row.text("opcname"), TypeNames.format(type)));
    }

    /// Returns the type whose operators order this one.
    private static int ordered(PgType type) {
        if (type.isArray()) {
            return Oids.ANYARRAY;
        }
        return switch (type.kind()) {
            case ENUM -> Oids.ANYENUM;
            case COMPOSITE -> Oids.RECORD;
            case RANGE -> Oids.ANYRANGE;
            case MULTIRANGE -> Oids.ANYMULTIRANGE;
            case BASE, DOMAIN, PSEUDO ->
                    switch (type.oid()) {
                        case Oids.VARCHAR -> Oids.TEXT;
                        case Oids.REGCLASS,
                                Oids.REGTYPE,
                                Oids.REGPROC,
                                Oids.REGCONFIG,
                                Oids.REGDICTIONARY,
                                Oids.REGROLE,
                                Oids.REGNAMESPACE ->
                                Oids.OID;
                        case Oids.CIDR -> Oids.INET;
                        default -> type.oid();
                    };
        };
    }

    /// Returns the class with this name, or throws 42704.
    static int named(List<String> name) {
        var found = NAMES.get(name.getLast());
        if (found == null) {
            throw new SqlException(
                    SqlState.UNDEFINED_OBJECT,
                    "operator class \""
                            + String.join(".", name)
                            + "\" does not exist for access method \"btree\"");
        }
        return found;
    }

    static String name(int operatorClass) {
        var row = ROWS.get(operatorClass);
        return row == null ? "" : row.text("opcname");
    }
}
