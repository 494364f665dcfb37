package dev.mainstay.sql.decode;

import dev.mainstay.sql.change.SlotStore;
import dev.mainstay.sql.change.StoredSlot;
import dev.mainstay.sql.decode.plugin.PluginOption;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.service.ReplicationSlots;
import dev.mainstay.sql.spill.SpillMap;
import dev.mainstay.sql.spill.TempFile;
import dev.mainstay.sql.type.Bytes;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.Types;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One call of `pg_logical_slot_get_changes` or one of its relatives. As in PostgreSQL, all rows
/// are decoded, and the slot is advanced, before the first row is returned.
public final class SlotChanges {

    private static final long HEAP_BYTES = Thresholds.of(4 << 20, 600);
    private static final int HEADER_BYTES = Long.BYTES + Integer.BYTES;

    private SlotChanges() {}

    /// Returns the rows `(lsn, xid, data)`.
    public static Iterator<@Nullable Object> read(
            LogicalDecoder.Source source, StoredSlot slot, ReplicationSlots.ChangeRequest request) {
        var options = new ArrayList<PluginOption>();
        for (int i = 0; i < request.options().size(); i += 2) {
            options.add(new PluginOption(request.options().get(i), request.options().get(i + 1)));
        }
        // The session closes the map's files when the transaction ends.
        var rows = new SpillMap(HEAP_BYTES, TempFile::ofSession);
        long uptoLsn = Math.min(request.uptoLsn(), source.transactions().store().lsn());
        try (var decoder = new LogicalDecoder(source, slot, 0, options)) {
            if (decoder.isBinary() && !request.isBinary()) {
                throw SqlErrors.notSupported(
                        "logical decoding output plugin \"%s\" produces binary output, but function \"pg_logical_slot_%s_changes(name,pg_lsn,integer,text[])\" expects textual data"
                                .formatted(
                                        slot.definition().plugin(),
                                        request.isPeek() ? "peek" : "get"));
            }
            long count = 0;
            while (!decoder.isAtEnd()) {
                source.env().checkCancelled();
                for (var message : decoder.read(uptoLsn, request.uptoRows())) {
                    var data = message.bytes();
                    var row =
                            ByteBuffer.allocate(HEADER_BYTES + data.length)
                                    .putLong(message.lsn())
                                    .putInt(message.xid())
                                    .put(data);
                    rows.put(
                            ByteBuffer.allocate(Long.BYTES).putLong(count++).array(),
                            0,
                            row.array());
                }
            }
            if (!request.isPeek()) {
                new SlotStore(source.transactions()).confirm(slot.name(), decoder.lsn(), false);
            }
        }
        var types =
                Stream.of(Oids.PG_LSN, Oids.XID, request.isBinary() ? Oids.BYTEA : Oids.TEXT)
                        .map(Types::get)
                        .toList();
        var cursor = rows.cursor(new byte[0], null, false);
        return cursor.<@Nullable Object>iterator(key -> {
            var row = Objects.requireNonNull(cursor.take(key, SpillMap.NEWEST)).value();
            return record(types, Objects.requireNonNull(row), request.isBinary());
        });
    }

    private static PgRecord record(List<PgType> types, byte[] row, boolean isBinary) {
        var header = ByteBuffer.wrap(row);
        var data = Arrays.copyOfRange(row, HEADER_BYTES, row.length);
        return new PgRecord(
                Oids.RECORD,
                types,
                new @Nullable Object[] {
                    header.getLong(),
                    Integer.toUnsignedLong(header.getInt()),
                    isBinary ? Bytes.wrap(data) : new String(data, StandardCharsets.UTF_8)
                });
    }
}
