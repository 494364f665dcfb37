package dev.mainstay.sql.system;

import dev.mainstay.sql.catalog.Shape18;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Arranges the computed rows of a system relation as the columns of its [Shape18.Variant].
final class VariantRows implements Iterator<@Nullable Object[]> {

    private final Iterator<@Nullable Object[]> computed;
    private final int[] positions;
    private final boolean[] isSmallint;
    private final @Nullable Object[] absent;

    VariantRows(Shape18.Variant variant, Iterator<@Nullable Object[]> computed) {
        this.computed = computed;
        positions = new int[variant.origins().size()];
        isSmallint = new boolean[positions.length];
        absent = new @Nullable Object[positions.length];
        for (int i = 0; i < positions.length; i++) {
            var origin = variant.origins().get(i);
            int type = variant.relation().column(i + 1).type();
            positions[i] = origin.position();
            isSmallint[i] = type == Oids.INT2;
            if (origin.absent() != null) {
                absent[i] = Types.get(type).codec().parse(origin.absent(), -1, Formats.DEFAULT);
            }
        }
    }

    /// Returns the pins of a scan of the variant by the attribute numbers of its base. A column
    /// that the base lacks, or has with another type, loses its pin.
    static Map<Integer, @Nullable Object> basePins(
            Shape18.Variant variant, Map<Integer, @Nullable Object> pins) {
        var base = variant.base();
        var moved = new HashMap<Integer, @Nullable Object>();
        pins.forEach((attribute, value) -> {
            int number = attribute < 1 ? 0 : variant.origins().get(attribute - 1).position() + 1;
            if (base != null
                    && number > 0
                    && number <= base.columns().size()
                    && base.column(number).type() == variant.relation().column(attribute).type()) {
                moved.put(number, value);
            }
        });
        return moved;
    }

    @Override
    public boolean hasNext() {
        return computed.hasNext();
    }

    @Override
    public @Nullable Object[] next() {
        @Nullable Object[] source = computed.next();
        @Nullable Object[] row = new @Nullable Object[positions.length];
        for (int i = 0; i < row.length; i++) {
            var value = positions[i] < source.length ? source[positions[i]] : absent[i];
            row[i] =
                    isSmallint[i] && value instanceof Integer wide
                            ? (Object) wide.shortValue()
                            : value;
        }
        return row;
    }
}
