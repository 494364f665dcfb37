package dev.mainstay.sql.execute.store;

import dev.mainstay.sql.type.Cube;
import dev.mainstay.sql.type.FloatVector;
import dev.mainstay.sql.type.Hstore;
import dev.mainstay.sql.type.Json;
import dev.mainstay.sql.type.Lquery;
import dev.mainstay.sql.type.Ltree;
import dev.mainstay.sql.type.Ltxtquery;
import dev.mainstay.sql.type.Numeric;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.SparseVector;
import dev.mainstay.sql.type.TsQuery;
import dev.mainstay.sql.type.TsVector;
import dev.mainstay.sql.type.Types;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Objects that values in a spill file share, such as their types. They stay on the heap, and the
/// file has their numbers.
final class InternedObjects {

    private final Map<Object, Integer> numbers = new HashMap<>();
    private final List<Object> objects = new ArrayList<>();
    private @Nullable Object last;
    private int lastNumber;

    @SuppressWarnings("ReferenceEquality")
    int number(Object object) {
        // A column's values share one object nearly always, and hashing it takes long.
        if (object != last) {
            lastNumber = find(object);
            last = object;
        }
        return lastNumber;
    }

    private int find(Object object) {
        var number = numbers.get(object);
        if (number == null) {
            number = objects.size();
            numbers.put(object, number);
            objects.add(object);
        }
        return number;
    }

    List<Object> all() {
        return objects;
    }

    Object object(int number) {
        return objects.get(number);
    }

    /// Returns the type whose codec writes such a value, or null if the value is interned instead.
    static @Nullable PgType typeOf(Object value) {
        return switch (value) {
            case FloatVector vector -> Types.get(vector.precision().oid());
            case SparseVector _ -> Types.get(Oids.SPARSEVEC);
            case Numeric _ -> Types.get(Oids.NUMERIC);
            case Hstore _ -> Types.get(Oids.HSTORE);
            case Cube _ -> Types.get(Oids.CUBE);
            case Ltree _ -> Types.get(Oids.LTREE);
            case Lquery _ -> Types.get(Oids.LQUERY);
            case Ltxtquery _ -> Types.get(Oids.LTXTQUERY);
            case Json _ -> Types.get(Oids.JSONB);
            case TsVector _ -> Types.get(Oids.TSVECTOR);
            case TsQuery _ -> Types.get(Oids.TSQUERY);
            default -> null;
        };
    }
}
