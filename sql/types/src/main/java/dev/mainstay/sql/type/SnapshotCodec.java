package dev.mainstay.sql.type;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.error.StatementErrors;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// pg_snapshot and its old name txid_snapshot, as `10:20:10,14,15`.
final class SnapshotCodec implements Codec {

    @Override
    public Object parse(String text, int typmod, Formats formats) {
        var snapshot = read(text);
        if (snapshot == null) {
            throw InputErrors.invalidSyntax("pg_snapshot", text);
        }
        return snapshot;
    }

    private static @Nullable PgSnapshot read(String text) {
        var parts = ValueLimit.split(text, ":");
        if (parts.length != 3) {
            return null;
        }
        long min = number(parts[0]);
        long max = number(parts[1]);
        if (min <= 0 || max < min) {
            return null;
        }
        var running = new CheckedList<Long>();
        for (var part : parts[2].isEmpty() ? new String[0] : ValueLimit.split(parts[2], ",")) {
            long transaction = number(part);
            long last = running.isEmpty() ? min : running.getLast();
            if (transaction < last || transaction >= max) {
                return null;
            }
            // Prepared transactions may be there twice.
            if (running.isEmpty() || transaction > last) {
                running.add(transaction);
            }
        }
        return new PgSnapshot(min, max, running);
    }

    private static long number(String text) {
        if (!Ascii.isNumber(text) || text.length() > 18) {
            return -1;
        }
        return Long.parseLong(text);
    }

    @Override
    public String format(Object value, Formats formats) {
        var snapshot = (PgSnapshot) value;
        var text = new StringBuilder().append(snapshot.min()).append(':').append(snapshot.max());
        char separator = ':';
        for (long transaction : snapshot.running()) {
            text.append(separator).append(transaction);
            separator = ',';
        }
        return separator == ':' ? text.append(':').toString() : text.toString();
    }

    @Override
    public Object decode(byte[] binary, int typmod) {
        var checked = read(format(load(binary), Formats.DEFAULT));
        if (checked == null) {
            throw new SqlException(
                    SqlState.INVALID_BINARY_REPRESENTATION, "invalid external pg_snapshot data");
        }
        return checked;
    }

    @Override
    public Object load(byte[] binary) {
        if (binary.length < 20) {
            throw StatementErrors.messageTooShort();
        }
        var in = ByteBuffer.wrap(binary);
        int count = in.getInt();
        long min = in.getLong();
        long max = in.getLong();
        if (count < 0 || in.remaining() != count * 8L) {
            throw BinaryInput.malformed();
        }
        var running = new CheckedList<Long>();
        while (in.hasRemaining()) {
            running.add(in.getLong());
        }
        return new PgSnapshot(min, max, running);
    }

    @Override
    public byte[] encode(Object value) {
        var snapshot = (PgSnapshot) value;
        List<Long> running = snapshot.running();
        var out = ByteBuffer.allocate(20 + 8 * running.size());
        out.putInt(running.size()).putLong(snapshot.min()).putLong(snapshot.max());
        running.forEach(out::putLong);
        return out.array();
    }

    /// The type has no order in SQL. Comparing texts lets rows that contain a snapshot be compared.
    @Override
    public int compare(Object a, Object b) {
        return Texts.compare(format(a, Formats.DEFAULT), format(b, Formats.DEFAULT));
    }
}
