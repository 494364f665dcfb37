package dev.mainstay.sql.table.scan;

import dev.mainstay.sql.access.RolePrivileges;
import dev.mainstay.sql.access.TablePolicies;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.kind.AclPrivilege;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.row.LargeValue;
import dev.mainstay.sql.service.ChangeTexts;
import dev.mainstay.sql.service.Cluster.Change;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;
import dev.mainstay.statemachine.mvcc.Keyspace;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Describes changed rows as text, decoded by the tables' current descriptors. Leaves out a table
/// unless the current role may read the past of all its rows.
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
                texts.add(text(layout, change, chunk -> chunk(changes, chunk)));
            }
        }
        return texts;
    }

    /// Returns the layouts of the tables whose whole past the current role may read, by storage
    /// number.
    private Map<Integer, TableLayout> readable() {
        var catalog = env.catalog();
        var role = catalog.role(env.session().identity().currentRole());
        var tables = new HashMap<Integer, TableLayout>();
        if (role != null) {
            var rights = new RolePrivileges(catalog, role);
            for (var table : catalog.relations()) {
                if (table.kind() == RelationKind.TABLE
                        && rights.has(RolePrivileges.table(table, 0), AclPrivilege.SELECT, false)
                        && rights.has(RolePrivileges.table(table, 0), AclPrivilege.HISTORY, false)
                        && !TablePolicies.isActive(catalog, role.oid(), table)) {
                    tables.put(table.storage(), layout(table));
                }
            }
        }
        return tables;
    }

    private TableLayout layout(Relation table) {
        return new TableLayout(table, type -> Objects.requireNonNull(env.catalog().type(type)));
    }

    private static @Nullable ByteBuffer chunk(List<Change> changes, byte[] key) {
        for (var change : changes) {
            var value = change.row();
            if (value != null && Arrays.equals(change.key(), key)) {
                return ByteBuffer.wrap(value);
            }
        }
        return null;
    }

    private String text(TableLayout layout, Change change, LargeValue.Chunks chunks) {
        var table = layout.table();
        var schema = env.catalog().namespace(table.namespace());
        var name = (schema == null ? "" : schema.name() + ".") + table.name();
        var said = change.isDeleted() ? "deleted from " + name : name;
        var row = change.row();
        return row == null ? said : said + " " + row(layout, change.key(), row, chunks);
    }

    /// Formats a row. A large value that its transaction has not written is left out, and named.
    private String row(TableLayout layout, byte[] key, byte[] row, LargeValue.Chunks chunks) {
        @Nullable Object[] fields = new @Nullable Object[layout.codec().columns()];
        layout.codec().decodeAll(key, row, 0, fields, chunks);
        var omitted = new ArrayList<String>();
        for (var column : layout.table().columns()) {
            int at = column.number() - 1;
            if (!column.isDropped()
                    && fields[at] instanceof LargeValue large
                    && large.find() == null) {
                fields[at] = null;
                omitted.add(column.name());
            }
        }
        return Types.get(Oids.RECORD)
                        .codec()
                        .format(ScanProjection.record(layout, fields, _ -> true), env.formats())
                + (omitted.isEmpty() ? "" : " without the unchanged " + String.join(", ", omitted));
    }
}
