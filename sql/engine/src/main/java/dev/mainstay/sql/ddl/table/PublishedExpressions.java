package dev.mainstay.sql.ddl.table;

import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Publication;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.kind.DdlRules;

/// What SET EXPRESSION means for a published table. As in PostgreSQL, no subscriber hears of the
/// new values.
final class PublishedExpressions {

    private PublishedExpressions() {}

    /// Refuses, under the rules of 18, a virtual column, which a row filter may read.
    static void checkChange(DdlStatement ddl, Relation table, Column column) {
        var catalog = ddl.view();
        for (var publication : Publication.all(catalog)) {
            if (column.isVirtual()
                    && ddl.backend().ddlRules() == DdlRules.V18
                    && publication.member(catalog, table.oid()) != null) {
                throw SqlErrors.notSupported(
                                "ALTER TABLE / SET EXPRESSION is not supported for virtual"
                                    + " generated columns in tables that are part of a publication")
                        .withDetail(
                                "Column \"%s\" of relation \"%s\" is a virtual generated column."
                                        .formatted(column.name(), table.name()));
            }
        }
    }
}
