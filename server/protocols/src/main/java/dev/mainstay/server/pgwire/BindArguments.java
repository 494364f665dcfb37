package dev.mainstay.server.pgwire;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.session.statement.BoundArguments;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.ValueLimit;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The parameter values of a Bind message. They are decoded only once their types are known.
final class BindArguments implements BoundArguments {

    /// The largest value whose bytes are kept after it was read.
    private static final int KEPT_MAX = 32 << 10;

    private final String portal;

    private final short[] formats;
    private final byte[] @Nullable [] values;

    private BindArguments(String portal, short[] formats, byte[] @Nullable [] values) {
        this.portal = portal;

        this.formats = formats;
        this.values = values;
    }

    static BindArguments read(MessageReader in, String portal) {
        var formats = formats(in);
        int count = in.getShort() & 0xFFFF;
        if (formats.length > 1 && formats.length != count) {
            throw SqlErrors.protocolViolation(
                    "bind message has "
                            + formats.length
                            + " parameter formats but "
                            + count
                            + " parameters");
        }
        byte[] @Nullable [] values = new byte[count] @Nullable [];
        for (int i = 0; i < count; i++) {
            int length = in.getInt();
            // The text form of a bytea has two digits for each byte, behind `\x`.
            ValueLimit.checkStorable(format(formats, i) == 0 ? (length - 1L) / 2 : length);
            values[i] = length == -1 ? null : in.getBytes(length);
        }
        return new BindArguments(portal, formats, values);
    }

    static short[] formats(MessageReader in) {
        var formats = new short[in.getShort() & 0xFFFF];
        for (int i = 0; i < formats.length; i++) {
            formats[i] = (short) in.getShort();
        }
        return formats;
    }

    private static int format(short[] formats, int index) {
        return formats.length == 0 ? 0 : formats[formats.length == 1 ? 0 : index];
    }

    @Override
    public boolean isRepeatable() {
        for (var value : values) {
            if (value != null && value.length > KEPT_MAX) {
                return false;
            }
        }
        return true;
    }

    @Override
    public int count() {
        return values.length;
    }

    @Override
    public @Nullable Object read(int index, PgType type, Formats texts) {
        if (values[index] == null) {
            return null;
        }
        int format = format(formats, index);
        try {
            return switch (format) {
                case 0 -> type.codec().parse(texts.encoding().decode(take(index)), -1, texts);
                case 1 -> type.codec().decode(take(index), -1, texts);
                default -> throw SqlErrors.invalidParameter("unsupported format code: " + format);
            };
        } catch (SqlException e) {
            throw e.withWhere(
                    errorContext(
                            index,
                            format == 0
                                    && e.state() != SqlState.UNTRANSLATABLE_CHARACTER
                                    && e.state() != SqlState.CHARACTER_NOT_IN_REPERTOIRE));
        }
    }

    /// Gives up the bytes of a large value, so that it is not held in three forms at once.
    private byte[] take(int index) {
        var value = Objects.requireNonNull(values[index]);
        values[index] = value.length > KEPT_MAX ? null : value;
        return value;
    }

    /// Returns the error context for a parameter, without its value, which may be a secret.
    private String errorContext(int index, boolean isRead) {
        var name = portal.isEmpty() ? "unnamed portal" : "portal \"" + portal + "\"";
        return name + " parameter $" + (index + 1) + (isRead ? " = '...'" : "");
    }
}
