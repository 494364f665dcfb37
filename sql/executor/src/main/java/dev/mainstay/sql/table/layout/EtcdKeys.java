package dev.mainstay.sql.table.layout;

import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.row.EtcdRows;
import dev.mainstay.sql.row.KeyBuilder;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.statemachine.mvcc.Keyspace;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// The primary key of the table that shows the etcd API's keys: the stored key is the etcd key
/// itself.
final class EtcdKeys extends IndexKeys {

    EtcdKeys(Index index, IntFunction<PgType> typeOf) {
        super(index, EtcdRows.STORAGE, typeOf);
    }

    @Override
    public KeyBuilder prefix(KeyBuilder sink, @Nullable Object[] values, int count) {
        if (count > 0 && values[0] != null) {
            EtcdRows.key(sink, values[0]);
        } else {
            sink.int1(Keyspace.KV);
        }
        return sink;
    }

    @Override
    public void column(KeyBuilder sink, int place, @Nullable Object value) {
        if (value != null) {
            sink.raw(((String) value).getBytes(StandardCharsets.UTF_8));
        }
    }

    /// No text begins with the byte 255.
    @Override
    public IndexRange nonNullRange() {
        return new IndexRange(new byte[0], new byte[] {(byte) 0xFF});
    }

    /// Excludes longer keys that begin with `bound`, since etcd keys have no terminator.
    @Override
    byte[] endOfValue(byte[] bound) {
        return Arrays.copyOf(bound, bound.length + 1);
    }
}
