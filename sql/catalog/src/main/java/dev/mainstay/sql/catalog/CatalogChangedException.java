package dev.mainstay.sql.catalog;

import java.io.Serial;

/// Thrown when another transaction has changed an object that a DDL statement waited for. The
/// statement must restart with a new snapshot.
public final class CatalogChangedException extends RuntimeException {

    @Serial private static final long serialVersionUID = 1;

    public CatalogChangedException() {
        super("changed meanwhile", null, false, false);
    }
}
