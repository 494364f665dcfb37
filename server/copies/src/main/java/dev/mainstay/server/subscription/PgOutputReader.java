package dev.mainstay.server.subscription;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.subscription.RemoteRelation;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Reads the fields of one message of `pgoutput`, like PostgreSQL's `proto.c`.
final class PgOutputReader {
    private final byte[] bytes;
    private final ByteBuffer fields;

    /// @param message with the header of the replication protocol
    PgOutputReader(byte[] message) {
        bytes = message;
        fields = ByteBuffer.wrap(message).position(ChangeReceiver.HEADER_BYTES);
    }

    char letter() {
        return (char) fields.get();
    }

    int int32() {
        return fields.getInt();
    }

    long int64() {
        return fields.getLong();
    }

    private String name() {
        int length = 0;
        while (fields.get(fields.position() + length) != 0) {
            length++;
        }
        var name = text(length);
        fields.get();
        return name;
    }

    private String text(int length) {
        int from = fields.position();
        fields.position(from + length);
        return new String(bytes, from, length, StandardCharsets.UTF_8);
    }

    /// Reads a Relation message, after the table's oid.
    RemoteRelation relation() {
        var schema = name();
        var name = name();
        boolean isFull = letter() == 'f';
        var columns = new ArrayList<RemoteRelation.Column>();
        for (int left = fields.getShort(); left > 0; left--) {
            boolean isKey = (fields.get() & 1) != 0;
            columns.add(new RemoteRelation.Column(name(), int32(), isKey));
            // The type modifier; the local column's applies.
            int32();
        }
        return new RemoteRelation(schema.isEmpty() ? "pg_catalog" : schema, name, isFull, columns);
    }

    /// Reads a row in the form that [RemoteRelation] describes.
    @Nullable Object[] row(RemoteRelation table) {
        @Nullable Object[] values = new @Nullable Object[fields.getShort()];
        if (values.length != table.columns().size()) {
            throw violation(
                    "a row of \"%s\" has %d columns".formatted(table.text(), values.length));
        }
        for (int i = 0; i < values.length; i++) {
            char kind = letter();
            values[i] =
                    switch (kind) {
                        case 'n' -> null;
                        case 'u' -> RemoteRelation.UNCHANGED;
                        case 't' -> text(int32());
                        case 'b' -> binary();
                        default -> throw violation("a value has the kind \"" + kind + "\"");
                    };
        }
        return values;
    }

    private byte[] binary() {
        int length = int32();
        int from = fields.position();
        fields.position(from + length);
        return Arrays.copyOfRange(bytes, from, from + length);
    }

    static SqlException violation(String what) {
        return SqlErrors.protocolViolation("invalid logical replication message: " + what);
    }
}
