package dev.mainstay.sql.engine.prepare;

import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.query.TableUse;
import dev.mainstay.sql.session.Engine.StatementContext;
import java.util.List;
import java.util.Locale;

/// Obeys `restrict_nonsystem_relation_kind`. With this setting pg_dump keeps a user from running
/// code with the dump's rights, by putting a view in place of a table or sequence.
public final class RestrictedViews {

    private RestrictedViews() {}

    /// Throws 55000 if the setting forbids users' views, and a statement uses one.
    public static void check(List<TableUse> accesses, StatementContext work) {
        var kinds = work.settings().getCached("restrict_nonsystem_relation_kind");
        if (!kinds.toLowerCase(Locale.ROOT).contains("view")) {
            return;
        }
        for (var access : accesses) {
            var relation = work.env().catalog().relation(access.relation());
            if (relation != null
                    && relation.kind() == RelationKind.VIEW
                    && !CatalogKeys.isBuiltIn(relation.oid())) {
                throw SqlErrors.wrongState(
                        "access to non-system view \"" + relation.name() + "\" is restricted");
            }
        }
    }
}
