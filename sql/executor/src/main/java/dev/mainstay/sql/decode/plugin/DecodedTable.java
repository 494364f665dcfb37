package dev.mainstay.sql.decode.plugin;

import dev.mainstay.sql.analyze.RegTypeNames;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.ReplicaIdentity;
import dev.mainstay.sql.kind.ReplicaIdentityKind;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.PgType;
import java.util.List;
import java.util.function.IntFunction;

/// One version of a table, with what decoding computes only once for it. Compared by identity.
public final class DecodedTable {

    public final CatalogView catalog;
    public final Relation relation;
    public final TableLayout layout;
    final String schema;

    /// The session's formats, with the names of `catalog`.
    public final Formats formats;

    /// The attribute numbers of the replica identity's index; empty if there is no such index.
    public final List<Integer> identity;

    /// Whether the rows are stored under their replica identity.
    public final boolean isIdentityRowKey;

    private final boolean isIdentityFull;

    /// @param types finds the columns' types, which may be gone from `catalog`
    public DecodedTable(
            CatalogView catalog, Relation relation, IntFunction<PgType> types, Formats formats) {
        this.catalog = catalog;
        this.relation = relation;
        this.formats = formats.withNames(new RegTypeNames(catalog));
        layout = new TableLayout(relation, types);
        schema = schema(relation.namespace());
        var index = ReplicaIdentity.indexOf(relation);
        identity = index == null ? List.of() : ReplicaIdentity.columnsOf(relation);
        isIdentityRowKey = index != null && index.holdsRows();
        isIdentityFull = relation.replicaIdentity().kind() == ReplicaIdentityKind.FULL;
    }

    private DecodedTable(DecodedTable table) {
        catalog = table.catalog;
        relation = table.relation;
        layout = table.layout;
        schema = table.schema;
        formats = table.formats;
        identity = List.of();
        isIdentityRowKey = false;
        isIdentityFull = true;
    }

    /// Returns this table as if it had REPLICA IDENTITY FULL.
    public DecodedTable withIdentityFull() {
        return new DecodedTable(this);
    }

    String schema(int oid) {
        var namespace = catalog.namespace(oid);
        return namespace == null ? "" : namespace.name();
    }

    public PgType type(Column column) {
        return layout.types().get(column.number() - 1);
    }

    public boolean isIdentityFull() {
        return isIdentityFull;
    }

    public boolean hasIdentity() {
        return isIdentityFull || !identity.isEmpty();
    }

    public boolean isIdentity(Column column) {
        return isIdentityFull() || identity.contains(column.number());
    }
}
