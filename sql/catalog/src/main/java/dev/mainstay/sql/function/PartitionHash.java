package dev.mainstay.sql.function;

import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.type.PgType;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Hashes a partition key as PostgreSQL's `compute_partition_hash_value` does. The dump of a hash
/// partition can be restored only if both servers agree on every row's partition.
public final class PartitionHash {
    private static final long SEED = 0x7A5B22367996DCFDL;
    private static final long COMBINER = 0x49A0F4DD15E5A8E3L;

    private static final Set<String> HASHED_TYPES =
            Set.of(
                    ("bool char name int2 int4 int8 oid float4 float8 numeric text varchar bpchar"
                         + " bytea uuid date time timetz timestamp timestamptz interval inet cidr"
                         + " macaddr macaddr8 pg_lsn citext ltree")
                            .split(" "));

    private PartitionHash() {}

    /// Returns the unsigned hash of a key. Null values are left out.
    public static long of(List<PgType> types, @Nullable Object[] key) {
        long hash = 0;
        for (int i = 0; i < key.length; i++) {
            if (key[i] != null) {
                hash ^=
                        HashFunctions.hash(types.get(i), key[i], SEED)
                                + COMBINER
                                + (hash << 54)
                                + (hash >>> 7);
            }
        }
        return hash;
    }

    /// Returns whether PostgreSQL's hash of a type that is no array or domain is known.
    public static boolean canHash(PgType type) {
        return type.kind() == TypeKind.ENUM || HASHED_TYPES.contains(type.name());
    }

    public static int remainder(long hash, int modulus) {
        return (int) Long.remainderUnsigned(hash, modulus);
    }
}
