package dev.mainstay.sql.subscription;

import dev.mainstay.sql.access.AccessControl;
import dev.mainstay.sql.access.TablePolicies;
import dev.mainstay.sql.analyze.Analyzer;
import dev.mainstay.sql.analyze.AnalyzerContext;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.ReplicaIdentity;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.table.ReplicaWriter;
import dev.mainstay.sql.table.StoredTables;
import dev.mainstay.sql.type.Types;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Applies the publisher's changes to one local table within one transaction, like the
/// `apply_handle_*` functions of PostgreSQL's `worker.c`. Columns are matched by name, and values
/// are converted through text. The caller has locked the table.
public final class TableApplier implements AutoCloseable {
    private final Relation table;
    private final RemoteRelation remote;
    private final Execution execution;
    private final ReplicaWriter writer;

    /// The local column for each remote column.
    private final List<Column> columns;

    /// The defaults of the columns that the publisher does not send, by position.
    private final Map<Integer, Evaluator> defaults = new TreeMap<>();

    /// The remote columns by which a row is found; null until the first UPDATE or DELETE.
    private @Nullable List<Integer> identity;

    /// The privileges that were checked already, as their letters.
    private final Set<String> permitted = new HashSet<>();

    /// @param execution closed by [#close]
    public TableApplier(
            Relation table, RemoteRelation remote, StoredTables tables, Execution execution) {
        this.table = table;
        this.remote = remote;
        this.execution = execution;
        columns =
                localColumns(
                        table,
                        remote.text(),
                        remote.columns().stream().map(RemoteRelation.Column::name).toList(),
                        execution.env().isMirrorSession());
        writer = new ReplicaWriter(tables, table, execution);
        for (var column : table.columns()) {
            if (!column.isDropped() && !column.isGenerated() && !columns.contains(column)) {
                var value =
                        new Analyzer(new AnalyzerContext(execution.catalog(), execution.formats()))
                                .defaultOf(table, column);
                if (value != null) {
                    defaults.put(column.number() - 1, Evaluators.compile(value, execution));
                }
            }
        }
    }

    /// Returns the table's columns with these names. Fails if one is missing.
    ///
    /// @param allowsGenerated whether a generated column counts. Its value is computed here anyway
    public static List<Column> localColumns(
            Relation table, String shownName, List<String> names, boolean allowsGenerated) {
        var found = new ArrayList<Column>();
        var missing = new ArrayList<String>();
        var generated = new ArrayList<String>();
        for (var name : names) {
            var column = table.column(name);
            if (column == null) {
                missing.add('"' + name + '"');
            } else if (column.isGenerated() && !allowsGenerated) {
                generated.add('"' + name + '"');
            } else {
                found.add(column);
            }
        }
        var wrong = missing.isEmpty() ? generated : missing;
        if (!wrong.isEmpty()) {
            throw SqlErrors.wrongState(
                    "logical replication target relation \"%s\" %s column%s: %s"
                            .formatted(
                                    shownName,
                                    missing.isEmpty()
                                            ? "has incompatible generated"
                                            : "is missing replicated",
                                    wrong.size() == 1 ? "" : "s",
                                    String.join(", ", wrong)));
        }
        return found;
    }

    /// Throws 42809 unless changes can be applied to the relation.
    public static void checkKind(Relation relation, String schema) {
        if (!relation.kind().isTable() || relation.oid() == BuiltInObjects.ETCD_KEYS) {
            throw SqlErrors.wrongObjectType(
                    "cannot use relation \"%s.%s\" as logical replication target"
                            .formatted(schema, relation.name()));
        }
    }

    /// Whether this applier was made for these two descriptions.
    public boolean isFor(Relation local, RemoteRelation published) {
        return table.oid() == local.oid()
                && table.version() == local.version()
                && remote.equals(published);
    }

    public void insert(@Nullable Object[] values) {
        checkPrivilege("a");
        @Nullable Object[] row = new @Nullable Object[table.columns().size()];
        for (int i = 0; i < values.length; i++) {
            row[columns.get(i).number() - 1] = convert(i, values[i]);
        }
        defaults.forEach((position, value) ->
                row[position] = value.value(Evaluator.NO_ROW, Evaluator.NO_ROW));
        writer.insert(row);
    }

    /// Updates one row, and does nothing if there is none.
    ///
    /// @param old has the row's replica identity
    public void update(@Nullable Object[] old, @Nullable Object[] values) {
        checkPrivilege("w");
        var changes = new LinkedHashMap<Integer, @Nullable Object>();
        for (int i = 0; i < values.length; i++) {
            if (!RemoteRelation.UNCHANGED.equals(values[i]) && !columns.get(i).isGenerated()) {
                changes.put(columns.get(i).number(), convert(i, values[i]));
            }
        }
        writer.update(keyOf(old), changes);
    }

    /// Deletes one row, and does nothing if there is none.
    public void delete(@Nullable Object[] old) {
        checkPrivilege("d");
        writer.delete(keyOf(old));
    }

    private void checkPrivilege(String letter) {
        if (permitted.add(letter)) {
            AccessControl.checkAny(
                    execution.catalog(),
                    execution.env().session().identity().currentRole(),
                    table,
                    letter);
            TablePolicies.checkReplicateInto(execution.env(), table);
        }
    }

    private Map<Integer, @Nullable Object> keyOf(@Nullable Object[] old) {
        if (identity == null) {
            identity = findIdentity();
        }
        var key = new HashMap<Integer, @Nullable Object>();
        for (int i : identity) {
            key.put(columns.get(i).number(), convert(i, old[i]));
        }
        return key;
    }

    /// Chooses the local replica identity or primary key, and else all columns.
    private List<Integer> findIdentity() {
        var index = ReplicaIdentity.indexOf(table);
        index = index == null ? table.primary() : index;
        if (index == null) {
            if (!remote.isIdentityFull()) {
                throw SqlErrors.wrongState(
                        "logical replication target relation \""
                                + remote.text()
                                + "\" has neither REPLICA IDENTITY index nor PRIMARY KEY and"
                                + " published relation does not have REPLICA IDENTITY FULL");
            }
            return wholeRow();
        }
        var key =
                index.parts().stream()
                        .map(part -> columns.indexOf(table.column(part.column())))
                        .toList();
        // A deferrable key may have duplicates in mid-transaction, and a generated one may not be
        // sent.
        if (remote.isIdentityFull()
                && (table.isDeferrable(index)
                        || (key.contains(-1) && execution.env().isMirrorSession()))) {
            return wholeRow();
        }
        if (key.stream()
                .anyMatch(i ->
                        i < 0 || !(remote.isIdentityFull() || remote.columns().get(i).isKey()))) {
            throw SqlErrors.wrongState(
                    "publisher did not send replica identity column expected by the logical"
                            + " replication target relation \""
                            + remote.text()
                            + "\"");
        }
        return key;
    }

    private List<Integer> wholeRow() {
        return IntStream.range(0, columns.size())
                .filter(i -> !columns.get(i).isGenerated())
                .boxed()
                .toList();
    }

    private @Nullable Object convert(int place, @Nullable Object sent) {
        var column = columns.get(place);
        var type = execution.type(column.type());
        var formats = execution.formats();
        if (sent instanceof String text) {
            return type.codec().parse(text, column.typmod(), formats);
        }
        Object value = null;
        if (sent instanceof byte[] binary) {
            // Only a built-in type has the same oid on both sides.
            var remoteType = Types.of(remote.columns().get(place).type());
            if (remoteType != null && remoteType.oid() != type.oid()) {
                return convert(
                        place,
                        remoteType
                                .codec()
                                .format(remoteType.codec().decode(binary, -1, formats), formats));
            }
            value = type.codec().decode(binary, column.typmod(), formats);
        }
        if (type.kind() == TypeKind.DOMAIN) {
            formats.names().checkDomain(type.oid(), value);
        }
        return value;
    }

    @Override
    public void close() {
        execution.close();
    }
}
