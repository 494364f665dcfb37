package dev.mainstay.sql.engine.prepare;

import dev.mainstay.sql.catalog.CatalogReads;
import dev.mainstay.sql.catalog.CatalogView;
import java.util.List;

/// What a plan needs of the catalog: the search path under which it was made, and the same answers
/// to its look-ups. Other DDL leaves the plan alone.
public record PlanValidity(List<Integer> searchPath, CatalogReads reads) {

    /// Creates the dependencies of a plan that is about to be made within [CatalogReads#record].
    public PlanValidity(CatalogView catalog) {
        this(catalog.searchPath(), new CatalogReads(catalog));
    }

    public boolean holdIn(CatalogView catalog) {
        return searchPath.equals(catalog.searchPath()) && reads.holdIn(catalog);
    }
}
