package dev.mainstay.sql.table;

import dev.mainstay.sql.access.RolePrivileges;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.kind.AclPrivilege;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.service.ChangeTexts;
import dev.mainstay.sql.service.Cluster.Change;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;
import dev.mainstay.statemachine.mvcc.Keyspace;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Describes changed rows as text, decoded by the tables' current descriptors. Leaves out tables
/// that the current role may not read.
public final class RowChangeTexts implements ChangeTexts {

    private static final int PREFIX_BYTES = 5;

    private final Env env;

    public RowChangeTexts(Env env) {
        this.env = env;
    }

    @Override
    public List<String> describe(List<Change> changes) {
        var tables = readable();
        var texts = new ArrayList<String>();
        for (var change : changes) {
            var key = change.key();
            boolean isRow = key.length > PREFIX_BYTES && key[0] == Keyspace.TABLE;
            var layout = isRow ? tables.get(ByteBuffer.wrap(key).getInt(1)) : null;
            if (layout != null) {
                texts.add(text(layout, change));
            }
        }
        return texts;
    }

    /// Returns the layouts of the tables that the current role may read, by storage number.
    private Map<Integer, TableLayout> readable() {
        var catalog = env.catalog();
        var role = catalog.role(env.session().backend().currentRole());
        var tables = new HashMap<Integer, TableLayout>();
        if (role != null) {
            var rights = new RolePrivileges(catalog, role);
            for (var table : catalog.relations()) {
                if (table.kind() == RelationKind.TABLE
                        && rights.has(RolePrivileges.table(table, 0), AclPrivilege.SELECT, false)) {
                    tables.put(table.storage(), layout(table));
                }
            }
        }
        return tables;
    }

    private TableLayout layout(Relation table) {
        return new TableLayout(table, type -> Objects.requireNonNull(env.catalog().type(type)));
    }

    private String text(TableLayout layout, Change change) {
        var table = layout.table();
        var schema = env.catalog().namespace(table.namespace());
        var name = (schema == null ? "" : schema.name() + ".") + table.name();
        var said = change.isDeleted() ? "deleted from " + name : name;
        var row = change.row();
        return row == null ? said : said + " " + row(layout, change.key(), row);
    }

    private String row(TableLayout layout, byte[] key, byte[] row) {
        @Nullable Object[] fields = new @Nullable Object[layout.codec().columns()];
        layout.codec().decodeAll(key, row, 0, fields);
        return Types.get(Oids.RECORD)
                .codec()
                .format(ScanProjection.record(layout, fields), env.formats());
    }
}
