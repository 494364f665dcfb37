package dev.mainstay.sql.script;

import java.nio.file.Path;

/// The scratch PostgreSQL that `bin/record-answers` has started. Opening it drops the database
/// `postgres`, all other roles and all replication slots, so never point it at another server.
final class PostgresServer implements Server {

    /// A wait counts only when it has outlasted `deadlock_timeout` by far: until the deadlock check
    /// has run, the session that is about to fail looks blocked too.
    private static final String IS_BLOCKED =
            """
            select from pg_locks where cardinality(pg_blocking_pids(pid)) > 0
            and waitstart < clock_timestamp() - 10 * current_setting('deadlock_timeout')::interval
            and pid =
            """;

    private static final String DROP_ROLES =
            """
            do $$ declare name regrole; begin
              for name in select oid from pg_roles where oid >= 16384 loop
                execute format('drop owned by %s; drop role %1$s', name);
              end loop;
            end $$
            """;

    private final Path socket;
    private final PostgresConnection observer;

    PostgresServer(Path socket) {
        this.socket = socket;
        observer = new PostgresConnection(socket, "template1");
        run("drop database postgres with (force)");
        run("select pg_drop_replication_slot(slot_name) from pg_replication_slots");
        run(DROP_ROLES);
        run("alter role postgres reset all");
        run("create database postgres template template0");
    }

    private void run(String sql) {
        var answer = observer.ask(sql);
        if (answer.contains("! ")) {
            throw new IllegalStateException(sql + ": " + answer);
        }
    }

    @Override
    public Connection connect() {
        var session = new PostgresConnection(socket, "postgres");
        var pid = session.ask("select pg_backend_pid()").lines().findFirst().orElseThrow();
        return new Connection() {
            @Override
            public String ask(String sql) {
                return session.ask(sql);
            }

            @Override
            public boolean isBlocked() {
                return !observer.ask(IS_BLOCKED + pid).equals("SELECT 0\n");
            }

            @Override
            public void close() {
                session.close();
            }
        };
    }

    @Override
    public void close() {
        observer.close();
    }
}
