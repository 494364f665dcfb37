package dev.mainstay.sql.decode.plugin;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Publication.Action;
import dev.mainstay.sql.catalog.PublishedTable;
import dev.mainstay.sql.catalog.Subscription;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.kind.ReplicaIdentityKind;
import dev.mainstay.sql.row.LargeValue;
import dev.mainstay.sql.service.TableRules;
import dev.mainstay.sql.setting.NameList;
import dev.mainstay.sql.txn.ChangeRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The output plugin `pgoutput`: PostgreSQL's logical replication messages, in protocol versions 1
/// to 4.
///
/// Only committed transactions are decoded, and none is ever prepared. So the options `streaming`
/// and `two_phase`, which permit further messages, change nothing.
public final class PgOutput implements OutputPlugin {

    private static final int VERSION_MAX = 4;

    /// Subscribers know the types below this oid without a Type message.
    private static final int FIRST_UNKNOWN_TYPE = 10_000;

    private final MessageQueue queue;
    private final TableRules rules;
    private final Map<DecodedTable, Optional<Published>> tables = new HashMap<>();

    /// The description that the subscriber has of each table, by oid.
    private final Map<Integer, Description> described = new HashMap<>();

    private List<String> publications = List.of();
    private boolean sendsBinaryValues;
    private boolean sendsMessages;
    private boolean isLocalOnly;
    private boolean hasBegun;

    /// @param filters has no entry for an action that sends all rows
    private record Published(
            Set<Action> actions,
            Description description,
            Map<Action, Predicate<@Nullable Object[]>> filters) {

        boolean passes(Action action, Supplier<@Nullable Object[]> row) {
            var filter = filters.get(action);
            return filter == null || filter.test(row.get());
        }
    }

    /// All that the Relation and Type messages of a table depend on.
    private record Description(
            int oid,
            String schema,
            String name,
            ReplicaIdentityKind identity,
            List<Integer> key,
            List<Column> columns,
            List<TypeName> types) {}

    private record TypeName(int oid, String schema, String name) {}

    public PgOutput(MessageQueue queue, TableRules rules, List<PluginOption> options) {
        this.queue = queue;
        this.rules = rules;
        var given = new HashSet<String>();
        long version = 0;
        boolean isStreaming = false;
        boolean isParallel = false;
        boolean isTwoPhase = false;
        for (var option : options) {
            if (!given.add(option.name())) {
                throw StatementErrors.conflictingOptions();
            }
            switch (option.name()) {
                case "proto_version" -> version = version(option.text());
                case "publication_names" -> publications = names(option.text());
                case "binary" -> sendsBinaryValues = option.isOn();
                case "streaming" -> {
                    isParallel = "parallel".equalsIgnoreCase(option.value());
                    isStreaming = !isParallel && option.isOn();
                }
                case "origin" -> isLocalOnly = Subscription.isLocalOnly(option.text());
                case "two_phase" -> isTwoPhase = option.isOn();
                case "messages" -> sendsMessages = option.isOn();
                default ->
                        throw SqlErrors.internal("unrecognized pgoutput option: " + option.name());
            }
        }
        if (version > VERSION_MAX || version < 1) {
            throw SqlErrors.notSupported(
                    "client sent proto_version=%d but we only support protocol %s"
                            .formatted(version, version < 1 ? "1 or higher" : "4 or lower"));
        }
        if (publications.isEmpty()) {
            throw SqlErrors.invalidParameter("publication_names parameter missing");
        }
        checkVersion(version, isStreaming ? 2 : 1, "streaming");
        checkVersion(version, isParallel ? 4 : 1, "parallel streaming");
        checkVersion(version, isTwoPhase ? 3 : 1, "two-phase commit");
    }

    private static long version(String text) {
        if (!text.matches("[0-9]{1,18}")) {
            throw SqlErrors.invalidParameter("invalid proto_version");
        }
        return Long.parseLong(text);
    }

    private static void checkVersion(long version, int least, String feature) {
        if (version < least) {
            throw SqlErrors.invalidParameter(
                    "requested proto_version=%d does not support %s, need %d or higher"
                            .formatted(version, feature, least));
        }
    }

    private static List<String> names(String text) {
        var names = NameList.parse(text);
        if (names == null) {
            throw new SqlException(SqlState.INVALID_NAME, "invalid publication_names syntax");
        }
        return names;
    }

    @Override
    public MessageQueue queue() {
        return queue;
    }

    @Override
    public boolean isBinary() {
        return true;
    }

    @Override
    public boolean isLocalOnly() {
        return isLocalOnly;
    }

    @Override
    public boolean wants(DecodedTable table) {
        return published(table).isPresent();
    }

    @Override
    public void forgetTables() {
        tables.clear();
    }

    private Optional<Published> published(DecodedTable table) {
        return tables.computeIfAbsent(
                table,
                _ ->
                        Optional.ofNullable(
                                        PublishedTable.of(
                                                table.catalog, publications, table.relation))
                                .map(published -> compile(table, published)));
    }

    private Published compile(DecodedTable table, PublishedTable published) {
        var filters = new HashMap<Action, Predicate<@Nullable Object[]>>();
        published
                .rowFilters()
                .forEach((action, conditions) ->
                        conditions.forEach(sql ->
                                filters.merge(
                                        action,
                                        rules.rowFilter(table.catalog, table.relation, sql),
                                        Predicate::or)));
        var types =
                published.columns().stream()
                        .filter(column ->
                                Integer.compareUnsigned(column.type(), FIRST_UNKNOWN_TYPE) >= 0)
                        .map(column -> typeName(table, column))
                        .toList();
        var description =
                new Description(
                        published.target().oid(),
                        table.schema(published.target().namespace()),
                        published.target().name(),
                        table.isIdentityFull() ? ReplicaIdentityKind.FULL : published.identity(),
                        table.identity,
                        published.columns(),
                        types);
        return new Published(published.actions(), description, filters);
    }

    /// Returns the name of a column's type, and for a domain that of its base type.
    private static TypeName typeName(DecodedTable table, Column column) {
        var type = table.type(column).baseType(table.catalog::requireType);
        return new TypeName(
                column.type(),
                type.namespace() == BuiltInObjects.PG_CATALOG ? "" : table.schema(type.namespace()),
                type.name());
    }

    @Override
    public void begin() {
        hasBegun = false;
    }

    private void sendBegin() {
        if (!hasBegun) {
            hasBegun = true;
            queue.addBegin(
                    queue.newMessage()
                            .int8('B')
                            .int64(queue.commitLsn())
                            .int64(queue.commitMicros())
                            .int32(queue.xid()));
        }
    }

    /// Sends what must precede a change: BEGIN, and the table's description if the subscriber lacks
    /// it.
    private void prepare(DecodedTable table, Description description) {
        sendBegin();
        if (description.equals(described.put(description.oid, description))) {
            return;
        }
        for (var type : description.types) {
            queue.addMetadata(
                    queue.newMessage()
                            .int8('Y')
                            .int32(type.oid)
                            .string(type.schema)
                            .string(type.name));
        }

        var message =
                queue.newMessage()
                        .int8('R')
                        .int32(description.oid)
                        .string(description.schema)
                        .string(description.name)
                        .int8(description.identity.letter())
                        .int16(description.columns.size());
        for (var column : description.columns) {
            message.int8(table.isIdentity(column) ? 1 : 0)
                    .string(column.name())
                    .int32(column.type())
                    .int32(column.typmod());
        }
        queue.addMetadata(message);
    }

    @Override
    public void change(RowChange change) {
        var table = change.table();
        var published = published(table).orElseThrow();
        var action =
                switch (change.action()) {
                    case INSERT -> Action.INSERT;
                    case UPDATE -> Action.UPDATE;
                    case DELETE -> Action.DELETE;
                };
        if (!published.actions.contains(action)) {
            return;
        }
        // An update that moves a row into the filter is an INSERT, and one that moves it out a
        // DELETE.
        boolean hadRow =
                change.kind() != RowChange.Kind.INSERT && published.passes(action, change::before);
        boolean hasRow =
                change.kind() != RowChange.Kind.DELETE && published.passes(action, change::after);
        if (!hasRow && (!hadRow || !table.hasIdentity())) {
            return;
        }
        prepare(table, published.description);
        var columns = published.description.columns;
        var message =
                queue.newMessage()
                        .int8(!hadRow ? 'I' : hasRow ? 'U' : 'D')
                        .int32(published.description.oid);
        if (hadRow && (!hasRow || change.needsOldIdentity())) {
            message.int8(table.isIdentityFull() ? 'O' : 'K').int16(columns.size());
            for (var column : columns) {
                value(
                        message,
                        table,
                        column,
                        table.isIdentity(column) ? change.before()[column.number() - 1] : null);
            }
        }
        if (hasRow) {
            message.int8('N').int16(columns.size());
            for (var column : columns) {
                if (hadRow && change.isUnchangedLargeValue(column)) {
                    message.int8('u');
                } else {
                    value(message, table, column, change.after()[column.number() - 1]);
                }
            }
        }
        queue.addChange(message);
    }

    private void value(
            MessageBuilder message, DecodedTable table, Column column, @Nullable Object stored) {
        var value = LargeValue.resolve(stored);
        if (value == null) {
            message.int8('n');
        } else if (sendsBinaryValues) {
            message.int8('b').binaryValue(table.type(column), value, table.formats);
        } else {
            message.int8('t').textValue(table.type(column), value, table.formats);
        }
    }

    @Override
    public void truncate(
            List<DecodedTable> truncated, boolean isCascade, boolean restartsIdentity) {
        var oids = new ArrayList<Integer>();
        for (var table : truncated) {
            var published = published(table).orElse(null);
            // As in PostgreSQL, the subscriber of a partitioned table learns nothing of the
            // TRUNCATE of a partition.
            if (published != null
                    && published.actions.contains(Action.TRUNCATE)
                    && published.description.oid == table.relation.oid()) {
                prepare(table, published.description);
                oids.add(table.relation.oid());
            }
        }
        if (!oids.isEmpty()) {
            var message =
                    queue.newMessage()
                            .int8('T')
                            .int32(oids.size())
                            .int8((isCascade ? 1 : 0) | (restartsIdentity ? 2 : 0));
            oids.forEach(message::int32);
            queue.addChange(message);
        }
    }

    @Override
    public void message(ChangeRecord.Message message) {
        if (!sendsMessages) {
            return;
        }
        if (message.isTransactional()) {
            sendBegin();
        }
        queue.addChange(
                queue.newMessage()
                        .int8('M')
                        .int8(message.isTransactional() ? 1 : 0)
                        .int64(queue.changeLsn())
                        .string(message.prefix())
                        .counted(message.content()));
    }

    @Override
    public void commit() {
        if (hasBegun) {
            queue.addCommit(
                    queue.newMessage()
                            .int8('C')
                            .int8(0)
                            .int64(queue.commitLsn())
                            .int64(queue.endLsn())
                            .int64(queue.commitMicros()));
        }
    }
}
