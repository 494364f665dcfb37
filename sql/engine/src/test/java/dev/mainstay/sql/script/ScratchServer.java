package dev.mainstay.sql.script;

import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.function.Supplier;

/// A running server that exists only for scripts: the PostgreSQL of `bin/record-answers`, or a
/// test's cluster. Opening it drops the database `postgres`, all other roles and all replication
/// slots, so never point it at another server.
public final class ScratchServer implements Server {

    /// A wait counts only when it has outlasted `deadlock_timeout` by far: until the deadlock check
    /// has run, the session that is about to fail looks blocked too.
    private static final String IS_BLOCKED_IN_POSTGRES =
            """
            select from pg_locks where cardinality(pg_blocking_pids(pid)) > 0
            and waitstart < clock_timestamp() - 10 * current_setting('deadlock_timeout')::interval
            and pid = %s
            """;

    /// Mainstay looks for a deadlock before a session begins to wait.
    private static final String IS_BLOCKED_IN_MAINSTAY =
            "select where cardinality(pg_blocking_pids(%s)) > 0";

    private static final String DROP_ROLES =
            """
            do $$ declare name regrole; begin
              for name in select oid from pg_roles where oid >= 16384 loop
                execute format('drop owned by %s; drop role %1$s', name);
              end loop;
            end $$
            """;

    /// A session of `postgres` in the database `postgres`, by any protocol.
    public interface Client extends AutoCloseable {

        /// See [Connection#ask].
        String ask(String sql);

        @Override
        void close();
    }

    private Supplier<Client> clients;
    private final SocketAddress address;
    private final String options;
    private final String isBlocked;

    /// Opened only for scenarios, because CREATE DATABASE refuses a template that has a session.
    private PostgresConnection observer;

    static ScratchServer ofPostgres(Path socket) {
        return new ScratchServer(UnixDomainSocketAddress.of(socket), "", IS_BLOCKED_IN_POSTGRES);
    }

    /// Returns a node of Mainstay whose sessions write through the leader.
    public static ScratchServer routed(SocketAddress node) {
        return new ScratchServer(node, "-c ha.route=leader", IS_BLOCKED_IN_MAINSTAY);
    }

    private ScratchServer(SocketAddress address, String options, String isBlocked) {
        this.address = address;
        this.options = options;
        this.isBlocked = isBlocked;
        clients = () -> new PostgresConnection(address, "postgres", options);
        try (var admin = new PostgresConnection(address, "template1", options)) {
            run(admin, "drop database postgres with (force)");
            run(admin, "select pg_drop_replication_slot(slot_name) from pg_replication_slots");
            run(admin, DROP_ROLES);
            run(admin, "alter role postgres reset all");
            run(admin, "create database postgres template template0");
        }
    }

    /// Runs the scripts' own sessions by another protocol.
    public ScratchServer through(Supplier<Client> others) {
        clients = others;
        return this;
    }

    private static void run(PostgresConnection admin, String sql) {
        var answer = admin.ask(sql);
        if (answer.contains("! ")) {
            throw new IllegalStateException(sql + ": " + answer);
        }
    }

    @Override
    public Connection connect() {
        var session = clients.get();
        var pid = session.ask("select pg_backend_pid()").lines().findFirst().orElseThrow();
        return new Connection() {
            @Override
            public String ask(String sql) {
                return session.ask(sql);
            }

            @Override
            public boolean isBlocked() {
                if (observer == null) {
                    observer = new PostgresConnection(address, "template1", options);
                }
                return !observer.ask(isBlocked.formatted(pid)).equals("SELECT 0\n");
            }

            @Override
            public void close() {
                session.close();
            }
        };
    }

    @Override
    public void close() {
        if (observer != null) {
            observer.close();
        }
    }
}
