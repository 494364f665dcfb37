package dev.mainstay.sql.catalog;

import java.io.Serial;

/// What a DDL statement is about was changed by another transaction while this one waited for it:
/// the statement must begin again, with a new view.
public final class CatalogChangedException extends RuntimeException {

    @Serial private static final long serialVersionUID = 1;

    public CatalogChangedException() {
        super("changed meanwhile", null, false, false);
    }
}
