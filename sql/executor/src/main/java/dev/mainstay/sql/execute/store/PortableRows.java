package dev.mainstay.sql.execute.store;

import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.Types;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Rows as bytes for another node of the same build, in the format of spill files.
public final class PortableRows {

    private PortableRows() {}

    /// Returns null if a value needs more than a built-in type to be read.
    public static byte @Nullable [] encode(@Nullable Object[] row) {
        var interned = new InternedObjects();
        var values = new SpillWriter(interned);
        values.row(row);
        var types = new ArrayList<Integer>();
        for (var object : interned.all()) {
            if (!(object instanceof PgType type) || !type.equals(Types.of(type.oid()))) {
                return null;
            }
            types.add(type.oid());
        }
        var whole = new SpillWriter(interned);
        whole.row(new Object[] {types.toArray(), Arrays.copyOf(values.bytes(), values.length())});
        return Arrays.copyOf(whole.bytes(), whole.length());
    }

    public static @Nullable Object[] decode(byte[] bytes) {
        var interned = new InternedObjects();
        var reader = new SpillReader(interned);
        reader.reset(bytes, 0);
        var whole = reader.row();
        for (var oid : (Object[]) Objects.requireNonNull(whole[0])) {
            var _ = interned.number(Types.get((Integer) oid));
        }
        reader.reset((byte[]) Objects.requireNonNull(whole[1]), 0);
        return reader.row();
    }
}
