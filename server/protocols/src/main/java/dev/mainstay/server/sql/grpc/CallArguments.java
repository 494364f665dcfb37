package dev.mainstay.server.sql.grpc;

import dev.mainstay.client.proto.SqlValue;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.session.statement.BoundArguments;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The parameters of a statement. They are decoded only once their types are known.
record CallArguments(List<SqlValue> values) implements BoundArguments {

    private static final int COUNT_MAX = 65_535;

    CallArguments {
        if (values.size() > COUNT_MAX) {
            throw SqlErrors.limitExceeded(
                    "a statement can have at most " + COUNT_MAX + " parameters");
        }
    }

    /// Returns the oids of the types; 0 where the statement decides.
    List<Integer> types() {
        return values.stream().map(CallArguments::type).toList();
    }

    private static int type(SqlValue value) {
        if (value.getTypeOid() != 0) {
            return value.getTypeOid();
        }
        return switch (value.getValueCase()) {
            case INTEGER -> value.getInteger() == (int) value.getInteger() ? Oids.INT4 : Oids.INT8;
            case REAL -> Oids.FLOAT8;
            case BOOLEAN -> Oids.BOOL;
            case BINARY -> Oids.BYTEA;
            case TEXT, VALUE_NOT_SET -> 0;
        };
    }

    @Override
    public int count() {
        return values.size();
    }

    @Override
    public @Nullable Object read(int index, PgType type, Formats formats) {
        var value = values.get(index);
        var codec = type.codec();
        try {
            return switch (value.getValueCase()) {
                case VALUE_NOT_SET -> null;
                case TEXT -> codec.parse(RequestParser.checked(value.getText()), -1, formats);
                case INTEGER -> codec.parse(Long.toString(value.getInteger()), -1, formats);
                case REAL -> codec.parse(Double.toString(value.getReal()), -1, formats);
                case BOOLEAN -> codec.parse(Boolean.toString(value.getBoolean()), -1, formats);
                case BINARY -> codec.decode(value.getBinary().toByteArray(), -1, formats);
            };
        } catch (SqlException e) {
            throw e.withWhere("unnamed portal parameter $" + (index + 1));
        }
    }
}
