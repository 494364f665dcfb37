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

    /// What can happen to a family.
    enum Family {
        ADOPT,
        LEAVE_HOME,
        DIE,
        COME
    }

    /// The more often named ones are chosen more often.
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

    /// Also after a try of which the outcome is unknown.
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

    /// The number that came with the name; empty if somebody has it.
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

    /// False if a reference is in the way.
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

    /// Each such transaction leaves somebody on duty, if there was somebody.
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

    /// Names and numbers that are there twice, children without a parent, doctors on duty.
    Object countViolations(Connection connection) throws SQLException {
        var select =
                ("select (select count(*) - count(distinct name) from %1$s), (select count(*) -"
                                + " count(distinct number) from %1$s), (select count(*) from %2$s c"
                                + " left join %3$s p on p.id = c.parent where p.id is null),"
                                + " (select count(*) from %4$s where is_on)")
                        .formatted(names, children, parents, doctors);
        return SqlText.rows(connection, select).getFirst();
    }

    /// How many names are taken.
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

    /// `[name, owner, number]` of each that is taken.
    List<Object> names(Connection connection) throws SQLException {
        return new ArrayList<>(
                SqlText.rows(connection, "select name, owner, number from " + names));
    }
}
