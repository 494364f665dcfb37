package dev.mainstay.sql.session;

import dev.mainstay.sql.analyze.RegTypeNames;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.RoleKeys;
import dev.mainstay.sql.catalog.TextSearchObject;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.type.AclItem;
import dev.mainstay.sql.type.ObjectNames;
import dev.mainstay.sql.type.Oids;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/// Resolves the names of the reg* types in the catalog of a session's current statement.
final class StatementNames implements ObjectNames {

    private final Supplier<CatalogView> catalog;

    StatementNames(Supplier<CatalogView> catalog) {
        this.catalog = catalog;
    }

    @Override
    public AclItem.Roles aclRoles() {
        return new RoleKeys(catalog.get());
    }

    @Override
    public long oid(int type, String name) {
        return new RegTypeNames(catalog.get()).oid(type, name);
    }

    @Override
    public String name(int type, long oid) {
        return new RegTypeNames(catalog.get()).name(type, oid);
    }

    /// Returns the name of a text search configuration with its schema, so that the setting
    /// `default_text_search_config` does not depend on the search path. Throws 22023 if there is no
    /// such configuration.
    String qualifiedConfiguration(String setting, String name) {
        try {
            var found = TextSearchObject.find(catalog.get(), (int) oid(Oids.REGCONFIG, name));
            return Objects.requireNonNull(found).displayName(catalog.get(), List.of());
        } catch (SqlException e) {
            if (e.state() != SqlState.UNDEFINED_OBJECT && !e.code().equals("3F000")) {
                throw e;
            }
            throw SqlErrors.invalidParameter(
                    "invalid value for parameter \"%s\": \"%s\"".formatted(setting, name));
        }
    }
}
