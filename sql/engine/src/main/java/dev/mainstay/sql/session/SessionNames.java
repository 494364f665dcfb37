package dev.mainstay.sql.session;

import dev.mainstay.sql.access.AccessControl;
import dev.mainstay.sql.analyze.RegTypeNames;
import dev.mainstay.sql.catalog.CatalogReads;
import dev.mainstay.sql.catalog.RoleKeys;
import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.execute.expression.DomainGuard;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.type.AclItem;
import dev.mainstay.sql.type.ObjectNames;
import org.jspecify.annotations.Nullable;

/// Resolves the names of the reg* types in the current statement's catalog, which is fetched only
/// when such a value is read or written.
final class SessionNames implements ObjectNames {

    private final Env env;
    private final DomainGuard domains;

    SessionNames(Env env) {
        this.env = env;
        this.domains = new DomainGuard(env);
    }

    @Override
    public void checkDomain(int domain, @Nullable Object value) {
        domains.check(domain, value);
    }

    @Override
    public AclItem.Roles aclRoles() {
        return new RoleKeys(env.catalog());
    }

    @Override
    public int typmod(String typeName) {
        return new RegTypeNames(env.catalog()).typmod(typeName);
    }

    @Override
    public void noteClockRead() {
        CatalogReads.noteUnrepeatable();
    }

    @Override
    public void sendNotice(Notice notice) {
        env.sendNotice(notice);
    }

    @Override
    public long oid(int type, String name) {
        var catalog = env.catalog();
        return new RegTypeNames(catalog, schema -> AccessControl.checkSchema(env, catalog, schema))
                .oid(type, name);
    }

    @Override
    public String name(int type, long oid) {
        return new RegTypeNames(env.catalog()).name(type, oid);
    }
}
