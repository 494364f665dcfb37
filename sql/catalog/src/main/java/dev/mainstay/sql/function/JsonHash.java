package dev.mainstay.sql.function;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.type.Json;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;

/// PostgreSQL's 32-bit hash of a jsonb value, which combines the hashes of its keys and scalars in
/// order.
final class JsonHash {

    private static final int ARRAY = 0x4000_0000;
    private static final int OBJECT = 0x2000_0000;

    private int hash;

    private JsonHash() {}

    static int of(Json value) {
        var hash = new JsonHash();
        boolean isEmpty = value.equals(Json.Array.EMPTY) || value.equals(Json.Members.EMPTY);
        if (!isEmpty) {
            hash.hash = value.isScalar() ? ARRAY : 0;
            hash.add(value);
        }
        return hash.hash;
    }

    private void add(Json value) {
        Interrupts.check();
        switch (value) {
            case Json.Null _ -> mix(1);
            case Json.Bool bool -> mix(bool.value() ? 2 : 4);
            case Json.Text text -> mix(HashFunctions.hash(Types.get(Oids.TEXT), text.value()));
            case Json.Numeral number ->
                    mix(HashFunctions.hash(Types.get(Oids.NUMERIC), number.value()));
            case Json.Array array -> {
                hash ^= ARRAY;
                for (var element : array.entries()) {
                    add(element);
                }
            }
            case Json.Members members -> {
                hash ^= OBJECT;
                var values = members.entries().iterator();
                for (var key : members.keys()) {
                    mix(HashFunctions.hash(Types.get(Oids.TEXT), key));
                    add(values.next());
                }
            }
        }
    }

    private void mix(int next) {
        hash = Integer.rotateLeft(hash, 1) ^ next;
    }
}
