package dev.mainstay.sql.ddl;

import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.UserType;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.txn.lock.TableLockMode;
import dev.mainstay.sql.type.Codec;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/// Keeps the missing values of columns valid while an enum label is renamed, since descriptors
/// store them as text.
public final class MissingValues {

    private final DdlStatement ddl;
    private final List<Missing> values = new ArrayList<>();

    /// @param stored the value as a row stores it, which does not depend on labels
    private record Missing(int table, int column, byte[] stored) {}

    public MissingValues(DdlStatement ddl, int type) {
        this.ddl = ddl;
        var users = new RowTypeUsers(ddl, type);
        for (var table : ddl.view().relationsUsingType(type)) {
            for (var column : table.columns()) {
                var text = column.missing();
                if (text != null && users.isUsedBy(column)) {
                    var codec = codec(column);
                    var stored = codec.store(codec.parse(text, -1, Formats.DEFAULT));
                    values.add(new Missing(table.oid(), column.number(), stored));
                }
            }
        }
    }

    /// Writes the enums within a column's type again, unchanged, when the column gets a missing
    /// value. A concurrent rename of a label then conflicts with this transaction, whichever
    /// commits first.
    public static void touchEnums(DdlStatement ddl, Column column) {
        if (CatalogKeys.isBuiltIn(column.type())) {
            return;
        }
        var enums = new TreeMap<Integer, UserType>();
        for (var object : ddl.view().objects(CatalogPrefix.TYPE)) {
            if (object instanceof UserType type
                    && type.kind() == TypeKind.ENUM
                    && new RowTypeUsers(ddl, type.oid()).isUsedBy(column)) {
                enums.put(type.oid(), type);
            }
        }
        enums.values().forEach(ddl.editor::put);
    }

    private Codec codec(Column column) {
        return Objects.requireNonNull(ddl.view().type(column.type())).codec();
    }

    /// Writes the missing values with the new labels.
    public void finish() {
        for (var value : values) {
            var table = Objects.requireNonNull(ddl.view().relation(value.table));
            var column = table.column(value.column);
            var codec = codec(column);
            var text = codec.format(codec.load(value.stored), Formats.DEFAULT);
            if (!text.equals(column.missing())) {
                var draft = new RelationDraft(table);
                draft.change(column, changed -> changed.withMissing(text));
                // The value keeps its meaning, so readers and writers need not wait.
                ddl.locks.lock(table, TableLockMode.SHARE_UPDATE_EXCLUSIVE);
                ddl.put(draft.build());
            }
        }
    }
}
