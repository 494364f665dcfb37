package dev.mainstay.sql.service;

import dev.mainstay.sql.catalog.CatalogView;

/// Supplies the newest committed catalog of the session's database, which may be newer than that of
/// the running statement, and lacks the changes of its transaction.
@FunctionalInterface
public interface CommittedCatalog {
    CatalogView newest();
}
