package dev.mainstay.sql.table.scan;

import dev.mainstay.sql.index.VectorGraph;
import dev.mainstay.sql.row.KeyBuilder;
import dev.mainstay.sql.row.LargeValue;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.txn.StoredValue;
import dev.mainstay.sql.type.FloatVector;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the vectors of a table's rows for the graph of an index, without a session. It evaluates
/// no expression, but serves the usual one, which casts a column to the type of the operator class.
///
/// @param layout at least as new as the view
record RowVectors(TableLayout layout, ReadView view, FloatVector.Precision precision)
        implements VectorGraph.RowReader {

    static byte[] rowKey(TableLayout layout, byte[] suffix) {
        return TableLayout.begin(new KeyBuilder(), layout.table().storage())
                .raw(suffix)
                .toByteArray();
    }

    @Override
    public List<FloatVector> vectors(byte[] row) {
        var key = rowKey(layout, row);
        var stored = StoredValue.of(view.record(key));
        var vectors = new ArrayList<FloatVector>();
        for (int i = 0; stored != null && i < layout.types().size(); i++) {
            int type = layout.types().get(i).oid();
            if ((type == Oids.VECTOR || type == Oids.HALFVEC)
                    && !layout.table().column(i + 1).isDropped()) {
                var value =
                        layout.codec().decode(key, stored.value(), stored.offset(), i, this::chunk);
                if ((value instanceof LargeValue large ? large.find() : value)
                        instanceof FloatVector vector) {
                    vectors.add(rounded(vector));
                }
            }
        }
        return vectors;
    }

    private FloatVector rounded(FloatVector vector) {
        var elements = new float[vector.dimensions()];
        for (int i = 0; i < elements.length; i++) {
            elements[i] = precision.round(vector.elements()[i]);
        }
        return new FloatVector(precision, elements);
    }

    private @Nullable ByteBuffer chunk(byte[] key) {
        var chunk = StoredValue.of(view.record(key));
        return chunk == null ? null : ByteBuffer.wrap(chunk.value()).position(chunk.offset());
    }
}
