package dev.mainstay.sql.change;

import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.Types;
import dev.mainstay.statemachine.mvcc.ChangeRows.ChangeSet;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A row of `ha.changes`.
final class ChangeRow {

    private static final long EPOCH_MICROS = 946_684_800_000_000L;

    private static final List<PgType> TYPES =
            Stream.of(
                            Oids.PG_LSN,
                            Oids.TIMESTAMPTZ,
                            Oids.XID8,
                            Oids.TEXT,
                            Oids.TEXT,
                            Oids.TEXT,
                            Oids.TEXT_ARRAY,
                            Oids.TEXT_ARRAY,
                            Oids.TEXT_ARRAY,
                            Oids.TEXT_ARRAY,
                            Oids.TEXT_ARRAY)
                    .map(Types::get)
                    .toList();

    private ChangeRow() {}

    /// @param operation INSERT, UPDATE, DELETE, TRUNCATE or DROP
    static PgRecord of(
            ChangeSet transaction,
            String operation,
            ChangeFormat table,
            @Nullable PgArray before,
            @Nullable PgArray now) {
        return row(
                transaction.lsn(),
                // Rows of the initial snapshot belong to no transaction.
                transaction.revision() == 0 ? null : transaction.micros() - EPOCH_MICROS,
                // The id of a transaction with an idempotency key has 128 bits, and is no `xid8`.
                transaction.id().high() == 0 ? transaction.id().low() : null,
                operation,
                table.name.schema(),
                table.name.table(),
                table.key,
                table.columns,
                table.types,
                before,
                now);
    }

    /// Returns the last row, which says that everything up to `lsn` was returned.
    static PgRecord end(long lsn) {
        return row(lsn, null, null, null, null, null, null, null, null, null, null);
    }

    private static PgRecord row(@Nullable Object... fields) {
        return new PgRecord(Oids.RECORD, TYPES, fields);
    }
}
