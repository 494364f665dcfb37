package dev.mainstay.sql.session;

import dev.mainstay.sql.decode.LogicalDecoder;
import dev.mainstay.sql.decode.ReplicationCommand;
import dev.mainstay.sql.decode.ReplicationParser;
import dev.mainstay.sql.decode.WalSender;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.service.ReplicationSlots;
import dev.mainstay.sql.session.statement.ResultColumn;
import dev.mainstay.sql.txn.Isolation;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.store.Recency;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;
import dev.mainstay.statemachine.mvcc.Position;
import dev.mainstay.support.LsnText;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Executes the commands of a connection with `replication=database`. Such a connection also takes
/// SQL, by the simple protocol.
public final class ReplicationCommands {

    private final SessionContext context;

    /// The transaction that keeps the snapshot of the last CREATE_REPLICATION_SLOT, until the next
    /// command. Volatile: the watchdog reads it.
    private volatile @Nullable Transaction exporter;

    /// Null unless a slot is being streamed. Volatile: other sessions read it for
    /// `pg_stat_replication`.
    private volatile @Nullable WalSender sender;

    public ReplicationCommands(SessionContext context) {
        this.context = context;
    }

    /// Runs the text if it is a replication command. Returns false if it is SQL.
    boolean run(String text) {
        closeSnapshot();
        var command = ReplicationParser.parse(text);
        if (command == null) {
            return false;
        }
        context.log.statements.replicationCommand(text);
        context.block.checkNotFailed(null);
        // As in PostgreSQL, statement_timeout does not apply.
        context.cancellation.begin();
        try {
            context.block.start(context.env.statementMicros());
            context.client.complete(
                    switch (command) {
                        case ReplicationCommand.IdentifySystem _ -> identifySystem();
                        case ReplicationCommand.CreateSlot create -> createSlot(create);
                        case ReplicationCommand.DropSlot drop -> {
                            context.slots.drop(drop.name(), drop.waits());
                            yield "DROP_REPLICATION_SLOT";
                        }
                        case ReplicationCommand.AlterSlot alter -> {
                            context.slots.alter(
                                    alter.name(), alter.isTwoPhase(), alter.isFailover());
                            yield "ALTER_REPLICATION_SLOT";
                        }
                        case ReplicationCommand.ReadSlot read -> readSlot(read.name());
                        case ReplicationCommand.Start start -> stream(start);
                    });
        } finally {
            context.cancellation.end();
        }
        return true;
    }

    private void sendRow(List<ResultColumn> columns, @Nullable Object... values) {
        context.client.columns(columns, RunningStatement.TEXT);
        context.client.row(columns, RunningStatement.TEXT, values);
    }

    private static ResultColumn text(String name) {
        return new ResultColumn(name, Types.get(Oids.TEXT));
    }

    private String identifySystem() {
        var cluster = context.engineServices.cluster();
        context.node.tryCatchUp();
        var position = cluster.position();
        sendRow(
                List.of(
                        text("systemid"),
                        new ResultColumn("timeline", Types.get(Oids.INT4)),
                        text("xlogpos"),
                        text("dbname")),
                Long.toUnsignedString(cluster.id()),
                (int) position.term(),
                LsnText.of(position.lsn()),
                context.login.database());
        return "IDENTIFY_SYSTEM";
    }

    private String readSlot(String name) {
        var slot =
                context.slots.all().stream()
                        .filter(one -> one.definition().name().equals(name))
                        .findFirst()
                        .orElse(null);
        if (slot != null && slot.definition().plugin() != null) {
            throw SqlErrors.notSupported(
                    "cannot use READ_REPLICATION_SLOT with a logical replication slot");
        }
        var lsn = slot == null || !slot.isKept() ? null : LsnText.of(slot.lsn());
        sendRow(
                List.of(
                        text("slot_type"),
                        text("restart_lsn"),
                        new ResultColumn("restart_tli", Types.get(Oids.INT8))),
                slot == null ? null : "physical",
                lsn,
                lsn == null ? null : (Long) context.engineServices.cluster().position().term());
        return "READ_REPLICATION_SLOT";
    }

    private String createSlot(ReplicationCommand.CreateSlot command) {
        boolean isLogical = command.plugin() != null;
        var slot =
                new ReplicationSlots.Definition(
                        command.name(),
                        command.plugin(),
                        isLogical ? context.databaseOid : 0,
                        command.isTemporary(),
                        command.isTwoPhase(),
                        command.isFailover());
        long lsn =
                switch (isLogical ? command.snapshot() : ReplicationCommand.Snapshot.NOTHING) {
                    case EXPORT -> {
                        if (context.block.isOpen()) {
                            throw misplaced("export", "must not be called inside a transaction");
                        }
                        yield context.slots.createAt(slot, this::beginExport);
                    }
                    case USE -> {
                        checkCanTakeSnapshot();
                        yield context.slots.createAt(slot, this::takeSnapshot);
                    }
                    case NOTHING -> context.slots.create(slot, isLogical || command.reservesWal());
                };
        var exporting = exporter;
        sendRow(
                List.of(
                        text("slot_name"),
                        text("consistent_point"),
                        text("snapshot_name"),
                        text("output_plugin")),
                slot.name(),
                LsnText.of(isLogical ? lsn : 0),
                exporting == null ? null : context.node.transactions().exportSnapshot(exporting),
                slot.plugin());
        return "CREATE_REPLICATION_SLOT";
    }

    private Position beginExport() {
        var transaction = context.node.transactions().begin(Isolation.REPEATABLE_READ, true, 0);
        exporter = transaction;
        transaction.beginStatement(true);
        return transaction.snapshots().view().position();
    }

    private void checkCanTakeSnapshot() {
        var block = context.block;
        if (!block.isOpen()) {
            throw misplaced("use", "must be called inside a transaction");
        }
        if (!context.modes.current().isolation().equals("repeatable read")) {
            throw misplaced("use", "must be called in REPEATABLE READ isolation mode transaction");
        }
        if (context.modes.isSnapshotFixed()) {
            throw misplaced("use", "must be called before any query");
        }
        if (block.hasSavepoints()) {
            throw misplaced("use", "must not be called in a subtransaction");
        }
    }

    /// Gives the session's transaction its snapshot, by a strict read in any read mode.
    private Position takeSnapshot() {
        var transaction = context.transaction();
        transaction.setRecency(Recency.STRICT);
        transaction.beginStatement(true);
        context.modes.markUsed();
        return transaction.snapshots().view().position();
    }

    private static SqlException misplaced(String snapshot, String rule) {
        return SqlErrors.internal(
                "CREATE_REPLICATION_SLOT ... (SNAPSHOT '%s') %s".formatted(snapshot, rule));
    }

    /// Returns the age of the exported snapshot; 0 if there is none. Any thread.
    long snapshotAgeNanos() {
        var transaction = exporter;
        return transaction == null ? 0 : transaction.snapshots().ageNanos();
    }

    /// Ends the export of a snapshot.
    void closeSnapshot() {
        var transaction = exporter;
        if (transaction != null) {
            exporter = null;
            context.node.transactions().rollback(transaction);
        }
    }

    private String stream(ReplicationCommand.Start command) {
        if (context.block.isOpen()) {
            throw new SqlException(
                    SqlState.ACTIVE_SQL_TRANSACTION,
                    "START_REPLICATION cannot run inside a transaction block");
        }
        // The decoder takes the search path from this catalog. The stream itself keeps no snapshot.
        context.beginStatement(false);
        var catalog = context.view();
        context.commit();
        context.env.overrideCatalog(catalog);
        var name = command.slot();
        Supplier<SqlException> lost =
                () ->
                        SqlErrors.wrongState(
                                        "cannot read from logical replication slot \""
                                                + name
                                                + "\"")
                                .withDetail(
                                        "This slot has been invalidated because it exceeded the"
                                                + " maximum reserved size.");
        context.client.complete(
                context.slots.decoding(
                        name,
                        command.lsn(),
                        lost,
                        (slot, source) -> {
                            long timeout = context.settings.number("wal_sender_timeout");
                            try (var decoder =
                                            new LogicalDecoder(
                                                    source,
                                                    slot,
                                                    command.lsn(),
                                                    command.options());
                                    var stream = context.client.copyBoth(timeout)) {
                                var running =
                                        new WalSender(
                                                context.node.transactions(),
                                                slot,
                                                decoder,
                                                stream,
                                                timeout);
                                sender = running;
                                running.run(() -> {
                                    context.cancellation.check();
                                    context.slots.checkLocked(name);
                                });
                            } finally {
                                sender = null;
                            }
                            return "COPY 0";
                        }));
        return "START_REPLICATION";
    }

    /// Returns the columns of `pg_stat_replication` that `pg_stat_activity` lacks. Any thread.
    public Map<String, Object> status() {
        var running = sender;
        var row =
                new HashMap<String, Object>(
                        running == null ? Map.of("state", "startup") : running.status());
        row.put("sync_priority", 0);
        row.put("sync_state", "async");
        return row;
    }
}
