package dev.mainstay.sql.decode;

import dev.mainstay.sql.change.SlotStore;
import dev.mainstay.sql.change.StoredSlot;
import dev.mainstay.sql.decode.plugin.MessageQueue;
import dev.mainstay.sql.decode.plugin.PluginOption;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.execute.store.RowStore;
import dev.mainstay.sql.service.ReplicationSlots;
import dev.mainstay.sql.type.Bytes;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.Types;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One call of `pg_logical_slot_get_changes` or one of its relatives. As in PostgreSQL, all rows
/// are decoded, and the slot is advanced, before the first row is returned.
public final class SlotChanges {

    private static final long HEAP_BYTES = Thresholds.of(4 << 20, 600);

    private SlotChanges() {}

    /// Returns the rows `(lsn, xid, data)`.
    public static Iterator<@Nullable Object> read(
            LogicalDecoder.Source source, StoredSlot slot, ReplicationSlots.ChangeRequest request) {
        var options = new ArrayList<PluginOption>();
        for (int i = 0; i < request.options().size(); i += 2) {
            options.add(new PluginOption(request.options().get(i), request.options().get(i + 1)));
        }
        // The session closes the store's file when the transaction ends.
        var rows = new RowStore(HEAP_BYTES);
        long uptoLsn = Math.min(request.uptoLsn(), source.transactions().store().lsn());
        try (var decoder = new LogicalDecoder(source, slot, 0, options)) {
            if (decoder.isBinary() && !request.isBinary()) {
                throw SqlErrors.notSupported(
                        "logical decoding output plugin \"%s\" produces binary output, but function \"pg_logical_slot_%s_changes(name,pg_lsn,integer,text[])\" expects textual data"
                                .formatted(
                                        slot.definition().plugin(),
                                        request.isPeek() ? "peek" : "get"));
            }

            while (!decoder.isAtEnd()) {
                source.env().checkCancelled();
                for (var message : decoder.read(uptoLsn, request.uptoRows())) {
                    rows.add(row(message, request.isBinary()));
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
        var reader = rows.read();
        return new Iterator<@Nullable Object>() {
            private long left = rows.size();

            @Override
            public boolean hasNext() {
                return left > 0;
            }

            @Override
            public Object next() {
                left--;
                return new PgRecord(Oids.RECORD, types, Objects.requireNonNull(reader.next()));
            }
        };
    }

    private static @Nullable Object[] row(MessageQueue.Message message, boolean isBinary) {
        var data = message.bytes();
        return new @Nullable Object[] {
            message.lsn(),
            Integer.toUnsignedLong(message.xid()),
            isBinary ? Bytes.wrap(data) : new String(data, StandardCharsets.UTF_8)
        };
    }
}
