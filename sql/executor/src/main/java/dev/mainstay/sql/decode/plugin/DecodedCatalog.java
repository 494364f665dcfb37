package dev.mainstay.sql.decode.plugin;

import dev.mainstay.sql.catalog.CatalogHistory;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The tables that logical decoding reads in one version of the catalog. Not thread-safe.
public final class DecodedCatalog {

    public final CatalogView view;

    public final Formats formats;

    private final Map<Integer, DecodedTable> tables = new HashMap<>();

    DecodedCatalog(CatalogView view, Formats formats) {
        this.view = view;
        this.formats = formats;
    }

    /// See [CatalogHistory#withWrites].
    public DecodedCatalog with(Map<Key, byte @Nullable []> writes) {
        return new DecodedCatalog(CatalogHistory.withWrites(view, writes), formats);
    }

    public DecodedTable table(int oid) {
        return tables.computeIfAbsent(
                oid,
                _ ->
                        new DecodedTable(
                                view,
                                Objects.requireNonNull(view.relation(oid)),
                                view::requireType,
                                formats));
    }
}
