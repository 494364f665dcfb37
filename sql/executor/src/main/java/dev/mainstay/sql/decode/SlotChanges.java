package dev.mainstay.sql.decode;

import dev.mainstay.sql.change.SlotStore;
import dev.mainstay.sql.change.StoredSlot;
import dev.mainstay.sql.decode.plugin.MessageQueue;
import dev.mainstay.sql.decode.plugin.PluginOption;
import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.execute.store.RowStore;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.memory.NodeHeap;
import dev.mainstay.sql.service.ReplicationSlots;
import dev.mainstay.sql.type.Bytes;
import dev.mainstay.sql.type.Encoding;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.Types;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.ArrayList;
import java.util.HexFormat;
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
                    rows.add(row(message, request.isBinary(), source.env()));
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

    private static @Nullable Object[] row(MessageQueue.Message message, boolean isBinary, Env env) {
        var data = message.bytes();
        return new @Nullable Object[] {
            message.lsn(),
            Integer.toUnsignedLong(message.xid()),
            isBinary ? Bytes.wrap(data) : text(data, env)
        };
    }

    /// Spells out the bytes of a logical message that a text cannot hold. PostgreSQL returns them
    /// unchecked, and an error would stop the slot's consumer for good.
    private static String text(byte[] data, Env env) {
        int end = Encoding.UTF8.decodableEnd(data, 0, data.length);
        if (end == data.length) {
            return Encoding.UTF8.decode(data);
        }
        env.sendNotice(
                Notice.warning(
                        SqlState.WARNING,
                        "a logical message is not valid UTF8, so some of its bytes are shown as"
                                + " \\xNN"));
        // A byte can become four characters, in the builder and in the string.
        NodeHeap.OF_PROCESS.need(data.length, 16);
        var text = new StringBuilder(Encoding.UTF8.decode(data, 0, end));
        while (end < data.length) {
            text.append("\\x").append(HexFormat.of().toHexDigits(data[end]));
            int from = end + 1;
            end = Encoding.UTF8.decodableEnd(data, from, data.length);
            text.append(Encoding.UTF8.decode(data, from, end - from));
        }
        return text.toString();
    }
}
