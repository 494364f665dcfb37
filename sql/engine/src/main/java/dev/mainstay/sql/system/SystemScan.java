package dev.mainstay.sql.system;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Shape18;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.kind.Copyable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One scan of a system relation: the pinned column values, and the consumer of the rows.
///
/// @param pins see [dev.mainstay.sql.service.SystemTables]
/// @param part the only relations whose rows are wanted, or null for all rows. An empty list asks
///   for the rows that describe no relation
@Copyable
record SystemScan(
        Map<Integer, @Nullable Object> pins,
        Env env,
        CatalogView catalog,
        @Nullable List<Relation> part,
        Consumer<@Nullable Object[]> rows)
        implements SystemScanBuilder.With {

    /// Produces the rows of one relation.
    @FunctionalInterface
    interface Table {
        void read(SystemScan request);

        /// Returns the rows, instead of passing them to the request's consumer.
        default Iterator<@Nullable Object[]> open(SystemScan request) {
            return request.collect(this).iterator();
        }
    }

    SystemScan(Map<Integer, @Nullable Object> pins, Env env) {
        this(pins, env, env.catalog().ofSnapshot(), null, _ -> {});
    }

    SystemScan withoutPins() {
        return new SystemScan(Map.of(), env, catalog, part, rows);
    }

    /// Returns the rows that a source has for this scan.
    List<@Nullable Object[]> collect(Table source) {
        var found = new ArrayList<@Nullable Object[]>();
        source.read(withRows(found::add));
        return found;
    }

    /// Returns the relations to visit if no pin names one.
    Collection<Relation> relations() {
        var stored = part == null ? catalog.relations() : part;
        return wantsOtherObjects() ? withAdded(stored) : stored;
    }

    /// Adds the system relations that only the session's shape has.
    Collection<Relation> withAdded(Collection<Relation> relations) {
        return catalog.hasShape18()
                ? Stream.concat(relations.stream(), Shape18.added().stream()).toList()
                : relations;
    }

    /// Returns the relation, or the table of the index, whose oid the scan pins in this column.
    /// Without such a pin it returns [#relations].
    Collection<Relation> relationsWith(int attribute) {
        var pinned = oid(attribute);
        if (pinned == null) {
            return relations();
        }
        var relation = catalog.relation(pinned);
        var table = relation == null ? catalog.tableOfIndex(pinned) : relation;
        return table == null ? List.of() : List.of(table);
    }

    /// Returns the columns that the session sees in a relation.
    List<Column> columns(Relation relation) {
        return Shape18.seen(relation, catalog).columns();
    }

    /// Returns whether the scan wants the rows that describe no relation.
    boolean wantsOtherObjects() {
        return part == null || part.isEmpty();
    }

    void add(SystemRowBuilder cells) {
        rows.accept(cells.build());
    }

    /// Returns whether the scan wants rows with this oid in this column.
    boolean wants(int attribute, int oid) {
        return !pins.containsKey(attribute)
                || (pins.get(attribute) instanceof Long pin && pin.intValue() == oid);
    }

    boolean wants(int attribute, String text) {
        return !pins.containsKey(attribute) || text.equals(pins.get(attribute));
    }

    /// Returns the oid that the scan pins in this column, or null.
    @Nullable Integer oid(int attribute) {
        return pins.get(attribute) instanceof Long pin ? pin.intValue() : null;
    }
}
