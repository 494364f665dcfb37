package dev.mainstay.sql.function;

import static dev.mainstay.sql.function.StrictArguments.int8;

import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.Types;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The hash functions of PostgreSQL's types. They return the same values as in PostgreSQL, because
/// users store hashes and distribute rows by them.
public final class HashFunctions {

    /// The name of each hash support function, and the type that it hashes.
    private static final Object[][] SUPPORT = {
        {"hashint2", Oids.INT2},
        {"hashint4", Oids.INT4},
        {"hashint8", Oids.INT8},
        {"hashfloat4", Oids.FLOAT4},
        {"hashfloat8", Oids.FLOAT8},
        {"hash_numeric", Oids.NUMERIC},
        {"hashoid", Oids.OID},
        {"hashoidvector", Oids.OIDVECTOR},
        {"hashtext", Oids.TEXT},
        {"hashname", Oids.NAME},
        {"hashbpchar", Oids.BPCHAR},
        {"hashvarlena", Oids.BYTEA},
        {"uuid_hash", Oids.UUID},
        {"pg_lsn_hash", Oids.PG_LSN},
        {"hashtid", Oids.TID},
        {"hashinet", Oids.INET},
        {"hashmacaddr", Oids.MACADDR},
        {"hashmacaddr8", Oids.MACADDR8},
        {"hash_array", Oids.INT4_ARRAY},
        {"hash_ltree", Oids.LTREE},
        {"hash_record", Oids.RECORD},
        {"hstore_hash", Oids.HSTORE},
        {"interval_hash", Oids.INTERVAL},
        {"jsonb_hash", Oids.JSONB},
        {"time_hash", Oids.TIME},
        {"timestamp_hash", Oids.TIMESTAMP},
        {"timetz_hash", Oids.TIMETZ},
    };

    private HashFunctions() {}

    static void register(Builtins builtins) {
        for (var entry : SUPPORT) {
            var source = (String) entry[0];
            var type = Types.get((int) entry[1]);
            var extended = source.contains("_") ? source + "_extended" : source + "extended";
            builtins.one(source, (_, a) -> hash(type, a))
                    .two(extended, (_, a, b) -> hash(type, a, int8(b)));
        }
        builtins.one("citext_hash", (call, a) -> hash(call.baseType(call.argumentType(0)), a))
                .two(
                        "citext_hash_extended",
                        (call, a, b) -> hash(call.baseType(call.argumentType(0)), a, int8(b)));
        // These functions are shared by several types.
        builtins.one("hashchar", (call, a) -> hash(call.argumentType(0), a))
                .two("hashcharextended", (call, a, b) -> hash(call.argumentType(0), a, int8(b)))
                .one("hashenum", (call, a) -> hash(call.argumentType(0), a))
                .two("hashenumextended", (call, a, b) -> hash(call.argumentType(0), a, int8(b)));
    }

    /// Returns the 32-bit hash of PostgreSQL's default operator class.
    public static int hash(PgType type, @Nullable Object value) {
        return (int) new ValueHash(null).of(type, Objects.requireNonNull(value));
    }

    /// Returns the 64-bit hash. With seed 0 its lower half equals [#hash(PgType, Object)].
    public static long hash(PgType type, @Nullable Object value, long seed) {
        return new ValueHash(seed).of(type, Objects.requireNonNull(value));
    }
}
