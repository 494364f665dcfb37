package dev.mainstay.jepsen.workload;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// The SQL of [SqlRulesWorkload]. Immutable.
final class RulesTables {

    static final int PARENTS = 4;
    static final int DOCTORS = 3;

    private static final String UNIQUE_VIOLATION = "23505";
    private static final String FOREIGN_KEY_VIOLATION = "23503";

    private final WorkloadTarget site;
    private final String numbers;
    private final String names;
    private final String parents;
    private final String children;
    private final String doctors;

    RulesTables(WorkloadTarget site) {
        this.site = site;
        numbers = SqlText.name(site, "numbers");
        names = SqlText.name(site, "names");
        parents = SqlText.name(site, "parents");
        children = SqlText.name(site, "children");
        doctors = SqlText.name(site, "doctors");
    }

    /// The changes to a parent row and its child rows.
    enum Family {
        ADOPT,
        LEAVE_HOME,
        DIE,
        COME
    }

    /// The changes to pick from. Repeated entries are picked more often.
    static final List<Family> FAMILY =
            List.of(
                    Family.ADOPT,
                    Family.ADOPT,
                    Family.LEAVE_HOME,
                    Family.DIE,
                    Family.DIE,
                    Family.COME);

    void create() throws InterruptedException {
        SqlText.define(site, doctors, statements());
    }

    /// Returns the setup statements, which are safe to repeat after an unknown outcome.
    private String[] statements() {
        return new String[] {
            dropping(),
            "drop sequence if exists " + numbers,
            "create sequence " + numbers,
            ("create table %s (owner bigint primary key, name bigint not null unique, number bigint"
                            + " not null default nextval('%s'))")
                    .formatted(names, numbers),
            "create table %s (id int primary key)".formatted(parents),
            ("create table %s (id bigint generated always as identity primary key, parent int not"
                            + " null references %s)")
                    .formatted(children, parents),
            "create table %s (id int primary key, is_on boolean not null)".formatted(doctors),
            "insert into %s select generate_series(0, %d), true".formatted(doctors, DOCTORS - 1)
        };
    }

    private String dropping() {
        return "drop table if exists %s, %s, %s, %s".formatted(children, parents, names, doctors);
    }

    void drop(WorkloadTarget site) throws InterruptedException {
        try (var leader = SqlLink.toLeader(site, Connection.TRANSACTION_READ_COMMITTED)) {
            var _ =
                    SqlLink.insist(() ->
                            Optional.of(
                                    leader.run(c ->
                                            SqlText.execute(
                                                    c,
                                                    dropping(),
                                                    "drop sequence if exists " + numbers))));
        }
    }

    /// Claims a name, and returns the sequence number that it got. Returns empty if the name is
    /// taken.
    Optional<Long> take(Connection connection, long name, long owner) throws SQLException {
        var insert = "insert into %s (name, owner) values (?, ?) returning number".formatted(names);
        try {
            var row = SqlText.rows(connection, insert, name, owner).getFirst();
            return Optional.of(Objects.requireNonNull(row.getFirst()));
        } catch (SQLException e) {
            giveUp(connection, e, UNIQUE_VIOLATION);
            return Optional.empty();
        }
    }

    /// Applies the change. Returns false if the foreign key forbids it.
    boolean changeFamily(Connection connection, Family step, long parent) throws SQLException {
        try {
            switch (step) {
                case ADOPT ->
                        SqlText.change(
                                connection,
                                "insert into %s (parent) values (?)".formatted(children),
                                parent);
                case LEAVE_HOME ->
                        SqlText.change(
                                connection,
                                "delete from %s where parent = ?".formatted(children),
                                parent);
                case DIE ->
                        SqlText.change(
                                connection,
                                "delete from %s where id = ?".formatted(parents),
                                parent);
                case COME ->
                        SqlText.change(
                                connection,
                                "insert into %s values (?) on conflict do nothing"
                                        .formatted(parents),
                                parent);
            }
            return true;
        } catch (SQLException e) {
            giveUp(connection, e, FOREIGN_KEY_VIOLATION);
            return false;
        }
    }

    private static void giveUp(Connection connection, SQLException e, String expected)
            throws SQLException {
        if (!expected.equals(e.getSQLState())) {
            throw e;
        }
        connection.rollback();
    }

    /// Puts a doctor on or off duty. The last doctor on duty does not leave.
    boolean changeShift(Connection connection, long doctor, boolean leaves) throws SQLException {
        if (leaves) {
            var others = "select count(*) from %s where is_on and id <> ?".formatted(doctors);
            var found = SqlText.newestRows(connection, others, doctor).getFirst().getFirst();
            if (Long.valueOf(0).equals(found)) {
                return false;
            }
        }
        var update = "update %s set is_on = %s where id = ?".formatted(doctors, !leaves);
        SqlText.change(connection, update, doctor);
        return true;
    }

    /// Counts duplicate names, duplicate numbers, orphaned children, and doctors on duty.
    Object countViolations(Connection connection) throws SQLException {
        var select =
                ("select (select count(*) - count(distinct name) from %1$s), (select count(*) -"
                                + " count(distinct number) from %1$s), (select count(*) from %2$s c"
                                + " left join %3$s p on p.id = c.parent where p.id is null),"
                                + " (select count(*) from %4$s where is_on)")
                        .formatted(names, children, parents, doctors);
        return SqlText.rows(connection, select).getFirst();
    }

    /// Returns how many names are taken, as read on the leader.
    long count(Connection connection) throws SQLException {
        return Objects.requireNonNull(
                SqlText.newestRows(connection, counting()).getFirst().getFirst());
    }

    long countHere(Connection connection) throws SQLException {
        return Objects.requireNonNull(SqlText.rows(connection, counting()).getFirst().getFirst());
    }

    private String counting() {
        return "select count(*) from " + names;
    }

    /// Returns `[name, owner, number]` for each taken name.
    List<Object> names(Connection connection) throws SQLException {
        return new ArrayList<>(
                SqlText.rows(connection, "select name, owner, number from " + names));
    }
}
