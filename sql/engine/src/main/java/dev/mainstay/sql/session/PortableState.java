package dev.mainstay.sql.session;

import dev.mainstay.sql.ast.RawStmt;
import dev.mainstay.sql.ast.SessionStmt.PrepareStmt;
import dev.mainstay.sql.catalog.CatalogView.Namespace;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.service.SessionClock;
import dev.mainstay.sql.session.statement.CompiledStatement;
import dev.mainstay.sql.session.statement.NamedStatements;
import dev.mainstay.sql.session.statement.ResultColumn;
import dev.mainstay.sql.session.statement.StatementSource;
import dev.mainstay.sql.setting.AsOfSetting;
import dev.mainstay.sql.setting.SettingList;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.statemachine.Feature;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.ByteSource;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/// The state of a session that outlasts its transactions, as named values. A client keeps them, and
/// gives them to a session on another node. An empty value stands for none.
///
/// The values come back from the client, so they get the checks of the statements that make them.
/// Nodes of two releases exchange them during an upgrade, so their encodings never change.
public final class PortableState {

    /// The one value that the client reads: what keeps the session from moving, as text.
    private static final String PIN = "pin";

    /// The driver restores the values in the order of their names, so this one comes first.
    private static final String CONNECTION = "connection";

    private static final String SETTINGS = "settings";
    private static final String CUSTOM_NAMES = "custom names";
    private static final String SEQUENCES = "sequences";
    private static final String STATEMENT = "statement ";

    /// These settings change what the session may do, so they are set last, in this order.
    private static final List<String> SET_LAST =
            List.of("session_authorization", "role", AsOfSetting.NAME);

    /// The classes of errors that another node, or a later attempt, may not have.
    private static final Set<String> OF_NODE = Set.of("08", "40", "53", "57");

    private final SessionContext context;
    private final PortableLogin login;

    // What the client has.
    private final Map<String, NamedStatements.Named> statements = new HashMap<>();
    private int statementChanges;
    private byte[] connection = {};
    private Map<String, String> settings = Map.of();
    private List<String> customNames = List.of();
    private byte[] sequences = {};
    private String pin = "";

    public PortableState(SessionContext context) {
        this.context = context;
        login = new PortableLogin(context);
    }

    /// Passes on the values that the client lacks, and notes that it has them.
    public void report(BiConsumer<String, byte[]> client) {
        if (context.block.state() == TransactionBlock.State.IDLE
                && context.node.transactions().store().allows(Feature.PORTABLE_LOGINS)) {
            var now = login.encode();
            if (!Arrays.equals(now, connection)) {
                connection = now;
                client.accept(CONNECTION, now);
            }
        }
        report(client, false);
    }

    /// Passes on the values that the client will lack when the current transaction has committed.
    public void reportForReceipt(BiConsumer<String, byte[]> client) {
        report(client, true);
    }

    private void report(BiConsumer<String, byte[]> client, boolean isCommitting) {
        boolean isOpen = context.block.state() != TransactionBlock.State.IDLE;
        var nowSettings = context.settings.sessionValues(isOpen && !isCommitting);
        if (!nowSettings.equals(settings)) {
            var sink = new ByteSink(64);
            new TreeMap<>(nowSettings).forEach((name, value) -> sink.text(name).text(value));
            client.accept(SETTINGS, sink.toByteArray());
        }
        var nowNames = context.settings.customNames();
        if (!nowNames.equals(customNames)) {
            var sink = new ByteSink(64);
            nowNames.forEach(sink::text);
            client.accept(CUSTOM_NAMES, sink.toByteArray());
        }
        var nowSequences = context.engineServices.sequences().currentValues();
        if (!Arrays.equals(nowSequences, sequences)) {
            client.accept(SEQUENCES, nowSequences);
        }
        var nowPin = pin(isCommitting);
        if (!nowPin.equals(pin)) {
            client.accept(PIN, nowPin.getBytes(StandardCharsets.UTF_8));
        }
        if (statementChanges != context.statements.changes()) {
            reportStatements(client, isCommitting ? new HashMap<>(statements) : statements);
        }
        if (!isCommitting) {
            settings = nowSettings;
            customNames = nowNames;
            sequences = nowSequences;
            statementChanges = context.statements.changes();
            pin = nowPin;
            context.failover.isPinned = !pin.isEmpty();
        }
    }

    private String pin(boolean isCommitting) {
        if (context.locks.holdsAny(/* withTransactionLocks= */ !isCommitting)) {
            return "an advisory lock";
        }
        if (context.listening.mayListen()) {
            return "a channel of LISTEN";
        }
        if (hasTemporaryObjects(isCommitting)) {
            return "temporary objects";
        }
        if (context.slots.hasTemporary()) {
            return "a temporary replication slot";
        }
        if (context.portals.list().stream().anyMatch(Portal::isHeld)) {
            return "a cursor WITH HOLD";
        }
        return context.env.isSeeded() ? "a seed for random()" : "";
    }

    /// Uncommitted objects do not count, because a replay creates them again.
    private boolean hasTemporaryObjects(boolean isCommitting) {
        int schema = context.catalog.temporaryNamespace();
        if (schema == 0) {
            return false;
        }
        var catalog =
                isCommitting
                        ? context.catalog.latest(context.transaction(), context.node.transactions())
                        : context.node.currentCatalog(context.databaseOid);
        return !catalog.relationsIn(schema).isEmpty()
                || catalog.mentioning(schema).stream().anyMatch(one -> !(one instanceof Namespace));
    }

    private void reportStatements(
            BiConsumer<String, byte[]> client, Map<String, NamedStatements.Named> known) {
        for (var name : List.copyOf(known.keySet())) {
            if (context.statements.find(name) == null) {
                known.remove(name);
                client.accept(STATEMENT + name, new byte[0]);
            }
        }
        context.statements.forEach((name, named) -> {
            if (!name.isEmpty() && !named.equals(known.put(name, named))) {
                client.accept(STATEMENT + name, encode(named));
            }
        });
    }

    private static byte[] encode(NamedStatements.Named named) {
        var compiled = named.compiled;
        var sink = new ByteSink(256).int8(named.isFromSql ? 1 : 0);
        sink.text(compiled.source().text()).int32(compiled.source().raw().from());
        sink.varint(compiled.parameterTypes().size());
        compiled.parameterTypes().forEach(sink::int32);
        var columns = compiled.columns();
        sink.int8(columns == null ? 0 : 1);
        for (var column : columns == null ? List.<ResultColumn>of() : columns) {
            sink.text(column.name()).int32(column.type().oid()).int32(column.typmod());
            sink.int32(column.table()).int32(column.attribute());
        }
        return sink.toByteArray();
    }

    /// Adopts a value that another session has reported, or throws 08006 if this session cannot
    /// have it. Call it between transactions.
    public void restore(String name, byte[] value) {
        try {
            context.interrupts.run(() -> adopt(name, value));
        } catch (SqlException e) {
            throw OF_NODE.contains(e.code().substring(0, 2))
                    ? e
                    : new SqlException(
                            SqlState.CONNECTION_FAILURE,
                            "the session cannot move: " + e.getMessage());
        }
    }

    private void adopt(String name, byte[] value) {
        if (name.equals(CONNECTION)) {
            // A session that was opened during an upgrade has no such value.
            if (value.length > 0) {
                login.restore(new ByteSource(value));
            }
            connection = value;
        } else if (name.equals(SETTINGS)) {
            restoreSettings(new ByteSource(value));
        } else if (name.equals(CUSTOM_NAMES)) {
            restoreCustomNames(new ByteSource(value));
        } else if (name.equals(SEQUENCES)) {
            context.engineServices.sequences().restoreCurrentValues(value);
            sequences = value;
        } else if (name.startsWith(STATEMENT)) {
            restoreStatement(name.substring(STATEMENT.length()), new ByteSource(value));
        } else if (value.length > 0) {
            throw SqlErrors.notSupported("this node cannot restore a session's " + name);
        }
    }

    private void restoreCustomNames(ByteSource source) {
        while (source.remaining() > 0) {
            var name = source.text();
            if (SettingList.find(name) == null) {
                context.settings.createCustom(name);
            }
        }
    }

    private void restoreSettings(ByteSource source) {
        var wanted = new HashMap<String, String>();
        while (source.remaining() > 0) {
            wanted.put(source.text(), source.text());
        }
        context.block.start(SessionClock.micros());
        context.settings.forgetSessionValues();
        var names = new ArrayList<>(wanted.keySet());
        names.sort(Comparator.comparingInt(SET_LAST::indexOf));
        var refused = new HashMap<String, String>(wanted);
        for (var name : names) {
            try {
                context.settings.set(name, wanted.get(name), false);
                refused.remove(name);
            } catch (SqlException e) {
                if (e.state() != SqlState.INSUFFICIENT_PRIVILEGE || SET_LAST.contains(name)) {
                    throw e;
                }
            }
        }
        if (!wanted.containsKey("role")) {
            // SET SESSION AUTHORIZATION has replaced the user's default role.
            context.identity.restoreRole(null, false);
        }
        // The session's role may have rights that its user lacks.
        refused.forEach((name, value) -> context.settings.set(name, value, false));
        context.commit();
        settings = context.settings.sessionValues(false);
    }

    /// The statement is planned when it is used, and must then have the columns that the client
    /// knows.
    private void restoreStatement(String name, ByteSource source) {
        context.statements.remove(name);
        statements.remove(name);
        if (source.remaining() == 0) {
            return;
        }
        boolean isFromSql = source.flag();
        var parsed = parse(source.text(), source.int32(), isFromSql);
        var types = Stream.generate(source::int32).limit(source.count(Integer.BYTES)).toList();
        var columns = source.flag() ? columns(source) : null;
        var compiled = new CompiledStatement(parsed, types, null, types, columns, List.of(), null);
        context.statements.add(name, compiled, isFromSql);
        statements.put(name, context.statements.get(name));
    }

    private StatementSource parse(String text, int from, boolean isFromSql) {
        for (var one : context.engine().parse(text, _ -> {})) {
            if (!isFromSql) {
                return one;
            }
            if (one.raw().from() == from && one.statement() instanceof PrepareStmt prepare) {
                return new StatementSource(
                        text, new RawStmt(prepare.query(), from, one.raw().to()));
            }
        }
        if (isFromSql) {
            throw SqlErrors.notSupported("a statement of PREPARE cannot be restored");
        }
        return CompiledStatement.EMPTY.source();
    }

    private List<ResultColumn> columns(ByteSource source) {
        var catalog = context.node.currentCatalog(context.databaseOid);
        var columns = new ArrayList<ResultColumn>();
        while (source.remaining() > 0) {
            var name = source.text();
            var found = catalog.type(source.int32());
            var type = found == null ? catalog.requireType(Oids.UNKNOWN) : found;
            columns.add(
                    new ResultColumn(
                            name, type, source.int32(), source.int32(), source.int32(), 0));
        }
        return columns;
    }
}
