package dev.mainstay.server.kv;

import dev.mainstay.sql.access.ScramSecret;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/// SQL's roles in memory, with the superuser that every cluster has.
final class FakeSqlUsers implements SqlUsers {

    private final Map<String, SqlUser> roles = new ConcurrentHashMap<>();
    private final AtomicInteger changes = new AtomicInteger();

    FakeSqlUsers() {
        put("postgres", "", true);
    }

    /// CREATE ROLE or ALTER ROLE with another password.
    void put(String name, String secret, boolean isSuperuser) {
        var known = roles.get(name);
        int oid = known == null ? changes.get() + 1 : known.oid();
        roles.put(name, new SqlUser(oid, isSuperuser, true, secret, Long.MAX_VALUE));
        var _ = changes.incrementAndGet();
    }

    boolean knows(String name, String password) {
        var role = roles.get(name);
        var secret = role == null ? null : ScramSecret.parse(role.secret());
        return secret != null && secret.matches(password);
    }

    @Override
    public long epoch(ReadView view) {
        return changes.get();
    }

    @Override
    public Map<String, SqlUser> in(ReadView view) {
        return Map.copyOf(roles);
    }

    @Override
    public boolean isMember(ReadView view, String name, String group) {
        return name.equals(group);
    }

    @Override
    public void setPassword(String name, String secret) {
        put(name, secret, false);
    }

    @Override
    public void drop(String name) {
        roles.remove(name);
        var _ = changes.incrementAndGet();
    }
}
