package dev.mainstay.sql.decode.plugin;

import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.row.LargeValue;
import dev.mainstay.sql.txn.ChangeRecord;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.IdentifierQuoting;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The output plugin `test_decoding`: a line of text for each change of any table.
public final class TestDecoding implements OutputPlugin {

    private final MessageQueue queue;
    private final Formats formats;
    private final Map<DecodedTable, List<Field>> tables = new HashMap<>();
    private boolean includesXids = true;
    private boolean includesTimestamp;
    private boolean isBinary;
    private boolean skipsEmpty;
    private boolean isLocalOnly;
    private boolean hasBegun;

    /// @param label the text before a value, such as ` id[integer]:`
    private record Field(Column column, String label) {}

    public TestDecoding(MessageQueue queue, Formats formats, List<PluginOption> options) {
        this.queue = queue;
        this.formats = formats;
        for (var option : options) {
            switch (option.name()) {
                case "include-xids" -> includesXids = isOn(option);
                case "include-timestamp" -> includesTimestamp = isOn(option);
                case "force-binary" -> isBinary = option.value() != null && isOn(option);
                case "skip-empty-xacts" -> skipsEmpty = isOn(option);
                // This permits sending a transaction before its commit, which never happens.
                case "stream-changes" -> {
                    var _ = isOn(option);
                }
                case "only-local" -> isLocalOnly = isOn(option);
                case "include-rewrites" -> {
                    if (isOn(option)) {
                        throw SqlException.unsupported("the option " + option.name());
                    }
                }
                default ->
                        throw SqlErrors.invalidParameter(
                                "option \"%s\" = \"%s\" is unknown"
                                        .formatted(
                                                option.name(),
                                                Objects.requireNonNullElse(
                                                        option.value(), "(null)")));
            }
        }
    }

    private static boolean isOn(PluginOption option) {
        try {
            return option.value() == null
                    || (Boolean)
                            Types.get(Oids.BOOL).codec().parse(option.value(), -1, Formats.DEFAULT);
        } catch (SqlException _) {
            throw SqlErrors.invalidParameter(
                    "could not parse value \"%s\" for parameter \"%s\""
                            .formatted(option.value(), option.name()));
        }
    }

    @Override
    public MessageQueue queue() {
        return queue;
    }

    @Override
    public boolean isBinary() {
        return isBinary;
    }

    @Override
    public boolean isLocalOnly() {
        return isLocalOnly;
    }

    @Override
    public boolean wants(DecodedTable table) {
        return true;
    }

    @Override
    public void forgetTables() {
        tables.clear();
    }

    @Override
    public void begin() {
        hasBegun = false;
        if (!skipsEmpty) {
            sendBegin();
        }
    }

    private void sendBegin() {
        if (!hasBegun) {
            hasBegun = true;
            queue.addBegin(withXid("BEGIN"));
        }
    }

    private MessageBuilder withXid(String word) {
        return queue.newMessage()
                .text(includesXids ? word + " " + Integer.toUnsignedString(queue.xid()) : word);
    }

    private static String name(DecodedTable table) {
        return IdentifierQuoting.quote(table.schema)
                + "."
                + IdentifierQuoting.quote(table.relation.name());
    }

    @Override
    public void change(RowChange change) {
        sendBegin();
        var message =
                queue.newMessage()
                        .text("table " + name(change.table()) + ": " + change.kind() + ":");
        if (change.kind() == RowChange.Kind.DELETE) {
            queue.addChange(
                    !change.table().hasIdentity()
                            ? message.text(" (no-tuple-data)")
                            : oldIdentity(message, change));
            return;
        }
        boolean isUpdate = change.kind() == RowChange.Kind.UPDATE;
        if (isUpdate && change.needsOldIdentity()) {
            oldIdentity(message.text(" old-key:"), change).text(" new-tuple:");
        }
        for (var field : fields(change.table())) {
            message.text(field.label)
                    .text(
                            isUpdate && change.isUnchangedLargeValue(field.column)
                                    ? "unchanged-toast-datum"
                                    : literal(change.table(), field.column, change.after()));
        }
        queue.addChange(message);
    }

    private MessageBuilder oldIdentity(MessageBuilder message, RowChange change) {
        for (var field : fields(change.table())) {
            if (change.table().isIdentity(field.column)
                    && change.before()[field.column.number() - 1] != null) {
                message.text(field.label)
                        .text(literal(change.table(), field.column, change.before()));
            }
        }
        return message;
    }

    private List<Field> fields(DecodedTable table) {
        return tables.computeIfAbsent(
                table,
                _ ->
                        table.relation.columns().stream()
                                .filter(column -> !column.isDropped())
                                .map(column ->
                                        new Field(
                                                column,
                                                " %s[%s]:"
                                                        .formatted(
                                                                IdentifierQuoting.quote(
                                                                        column.name()),
                                                                table.formats
                                                                        .names()
                                                                        .name(
                                                                                Oids.REGTYPE,
                                                                                column.type()))))
                                .toList());
    }

    private static String literal(DecodedTable table, Column column, @Nullable Object[] row) {
        var value = LargeValue.resolve(row[column.number() - 1]);
        if (value == null) {
            return "null";
        }
        var text = table.type(column).codec().format(value, table.formats);
        return switch (column.type()) {
            case Oids.INT2,
                    Oids.INT4,
                    Oids.INT8,
                    Oids.OID,
                    Oids.FLOAT4,
                    Oids.FLOAT8,
                    Oids.NUMERIC ->
                    text;
            case Oids.BIT, Oids.VARBIT -> "B'" + text + "'";
            case Oids.BOOL -> value.toString();
            default -> "'" + text.replace("'", "''") + "'";
        };
    }

    @Override
    public void truncate(
            List<DecodedTable> truncated, boolean isCascade, boolean restartsIdentity) {
        sendBegin();
        var names = truncated.stream().map(TestDecoding::name).collect(Collectors.joining(", "));
        var flags = (restartsIdentity ? " restart_seqs" : "") + (isCascade ? " cascade" : "");
        queue.addChange(
                queue.newMessage()
                        .text(
                                "table "
                                        + names
                                        + ": TRUNCATE:"
                                        + (flags.isEmpty() ? " (no-flags)" : flags)));
    }

    @Override
    public void message(ChangeRecord.Message message) {
        if (message.isTransactional()) {
            sendBegin();
        }
        var label =
                "message: transactional: %d prefix: %s, sz: %d content:"
                        .formatted(
                                message.isTransactional() ? 1 : 0,
                                message.prefix(),
                                message.content().length);
        queue.addChange(queue.newMessage().text(label).bytes(message.content()));
    }

    @Override
    public void commit() {
        if (hasBegun) {
            var message = withXid("COMMIT");
            if (includesTimestamp) {
                message.text(
                        " (at "
                                + Types.get(Oids.TIMESTAMPTZ)
                                        .codec()
                                        .format(queue.commitMicros(), formats)
                                + ")");
            }
            queue.addCommit(message);
        }
    }
}
