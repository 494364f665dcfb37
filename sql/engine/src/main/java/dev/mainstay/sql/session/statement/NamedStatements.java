package dev.mainstay.sql.session.statement;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.log.Secrets;
import dev.mainstay.sql.service.Backend;
import dev.mainstay.sql.service.SessionClock;
import dev.mainstay.sql.setting.SessionSettings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// A session's prepared statements. The protocol's Parse and SQL's PREPARE share one namespace. The
/// unnamed statement has the empty name.
public final class NamedStatements {

    /// One prepared statement. It is compiled again when the catalog changes.
    public static final class Named {

        final long preparedMicros = SessionClock.micros();
        public final boolean isFromSql;
        public CompiledStatement compiled;
        private long genericPlans;
        private long customPlans;

        private Named(CompiledStatement compiled, boolean isFromSql) {
            this.compiled = compiled;
            this.isFromSql = isFromSql;
        }

        public void countRun(SessionSettings settings) {
            var prepared = compiled.prepared();
            if (prepared != null && prepared.usesCustomPlans(settings)) {
                customPlans++;
            } else {
                genericPlans++;
            }
        }
    }

    private final Map<String, Named> byName = new HashMap<>();

    /// Whether PREPARE has ever got a statement that may take a password. Volatile: written by the
    /// session's thread, for the threads that log its statements.
    private volatile boolean hasSensitive;

    private int changes;

    /// Returns a counter that grows whenever a statement with a name is added or removed.
    public int changes() {
        return changes;
    }

    public void forEach(BiConsumer<String, Named> action) {
        byName.forEach(action);
    }

    public boolean hasSensitive() {
        return hasSensitive;
    }

    public void add(String name, CompiledStatement compiled, boolean isFromSql) {
        checkFree(name);
        if (isFromSql && Secrets.isSensitive(compiled.source().text())) {
            hasSensitive = true;
        }
        changes += name.isEmpty() ? 0 : 1;
        byName.put(name, new Named(compiled, isFromSql));
    }

    public void checkFree(String name) {
        if (!name.isEmpty() && byName.containsKey(name)) {
            throw new SqlException(
                    SqlState.DUPLICATE_PSTATEMENT,
                    "prepared statement \"" + name + "\" already exists");
        }
    }

    public @Nullable Named find(String name) {
        return byName.get(name);
    }

    public Named get(String name) {
        var found = byName.get(name);
        if (found == null) {
            throw new SqlException(
                    SqlState.INVALID_SQL_STATEMENT_NAME,
                    name.isEmpty()
                            ? "unnamed prepared statement does not exist"
                            : "prepared statement \"" + name + "\" does not exist");
        }
        return found;
    }

    /// Returns the source of a prepared statement, or null if none has this name.
    public @Nullable StatementSource source(String name) {
        var found = byName.get(name);
        return found == null ? null : found.compiled.source();
    }

    public void remove(String name) {
        changes += name.isEmpty() ? 0 : 1;
        byName.remove(name);
    }

    /// Removes all statements but the unnamed one.
    public void clear() {
        changes++;
        byName.keySet().removeIf(name -> !name.isEmpty());
    }

    /// Returns an action that restores the statements that exist now.
    public Runnable mark() {
        var before = Map.copyOf(byName);
        return () -> {
            changes++;
            byName.clear();
            byName.putAll(before);
        };
    }

    public List<Backend.Prepared> all() {
        return byName.entrySet().stream()
                .filter(entry -> !entry.getKey().isEmpty())
                .map(entry -> {
                    var named = entry.getValue();
                    var columns = named.compiled.columns();
                    return new Backend.Prepared(
                            entry.getKey(),
                            named.compiled.source().text(),
                            named.preparedMicros,
                            named.compiled.parameterTypes(),
                            columns == null
                                    ? null
                                    : columns.stream().map(column -> column.type().oid()).toList(),
                            named.isFromSql,
                            named.genericPlans,
                            named.customPlans);
                })
                .toList();
    }
}
