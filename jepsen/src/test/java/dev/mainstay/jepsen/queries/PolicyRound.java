package dev.mainstay.jepsen.queries;

import dev.mainstay.jepsen.queries.Servers.Verdict;
import dev.mainstay.jepsen.queries.Statement.Kind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// One round of random roles, policies and statements. Every answer must be PostgreSQL's, and the
/// function `peek`, which the statements call wherever they can, must never get a hidden row.
///
/// The roles take turns with the same statements, so that a plan for the wrong role shows.
final class PolicyRound {

    private static final List<String> ROLES = List.of("rq_ann", "rq_bob", "rq_team", "rq_owner");
    private static final String ALL_ROLES = String.join(", ", ROLES);
    private static final String LEAK = "P0001";

    private static final String PEEK =
            """
            create function peek(tab text, id int) returns int
            language plpgsql stable cost 0.0001 as $$
            begin
              if id > 0 and not id = any (current_setting('visible.' || tab)::int[]) then
                raise 'row % of % has leaked', id, tab;
              end if;
              return id;
            end $$\
            """;

    /// The columns of a partition or child are in another order, and its own policies do not apply.
    private static final String PARTITIONS =
            """
            partition by range (id);
            create table @1 partition of @ for values from (minvalue) to (10);
            create table @2 (who name, n int, tenant int, id int not null);
            alter table @ attach partition @2 default;
            alter table @2 enable row level security, force row level security\
            """;

    private static final String CHILD =
            """
            ; create table @1 (who name, n int, tenant int, id int not null);
            alter table @1 inherit @;
            insert into @1 select 'rq_bob', i % 5, i % 3, i from generate_series(50, 58) i;
            alter table @1 enable row level security, force row level security\
            """;

    private final long seed;
    private final Dice dice;
    private final Servers servers;
    private final List<String> script = new ArrayList<>();

    /// The tables with partitions or children, whose rows `ha.changes` reports under their names.
    private final Set<String> parents = new HashSet<>();

    /// Ends a round at its first wrong answer.
    private static final class Finding extends RuntimeException {
        private static final long serialVersionUID = 1;

        Finding(String message) {
            super(message);
        }
    }

    PolicyRound(long seed, Servers servers) {
        this.seed = seed;
        this.dice = new Dice(seed);
        this.servers = servers;
    }

    /// Returns the script that led to a wrong answer, if there was one.
    Optional<String> run() {
        servers.reset();
        try {
            createObjects();
            var reads = dice.times(10, this::read);
            var writes = dice.times(8, this::write);
            for (int turn = 0; turn < 4; turn++) {
                dice.times(turn == 0 ? 6 : 1, this::change).forEach(this::command);
                servers.discardPlansOfPostgres();
                takeTurn(reads, writes);
            }
            return Optional.empty();
        } catch (Finding finding) {
            return Optional.of(
                    "-- policies, seed %d%n%s;%n-- %s%n"
                            .formatted(seed, String.join(";\n", script), finding.getMessage()));
        } finally {
            List.of(
                            "rollback",
                            "reset role",
                            "drop owned by " + ALL_ROLES + " cascade",
                            "drop role " + ALL_ROLES)
                    .forEach(sql -> servers.compare(Statement.command(sql)));
        }
    }

    private void createObjects() {
        ROLES.forEach(role -> command("create role " + role));
        command("grant all on schema random_queries to " + ALL_ROLES + "; set role rq_owner");
        command(PEEK);
        for (var table : List.of("a", "b")) {
            createTable(table);
            command(
                    """
                    create view @_owner as select * from @;
                    create view @_invoker with (security_invoker) as select * from @;
                    create view @_barrier with (security_invoker, security_barrier)
                      as select * from @ where n <> 3;
                    create function @_inlined() returns setof @ language sql stable
                      as 'select * from @';
                    create function @_called() returns setof @ language plpgsql
                      as 'begin return query select * from @; end';
                    create function @_definer() returns setof @ language sql security definer
                      as 'select * from @';
                    create view @_nested as select * from @_inlined();
                    alter table @ enable row level security\
                    """
                            .replace("@", table));
        }
        command("grant all on all tables in schema random_queries to public");
        var _ = servers.askMainstay("grant history on a, b to public");
    }

    private void createTable(String table) {
        var layout = dice.oneOf("", "", PARTITIONS, CHILD);
        command(
                ("create table @ (id int primary key, tenant int, n int, who name)" + layout)
                        .replace("@", table));
        if (!layout.isEmpty()) {
            parents.add(table);
        }
        command("create index on %s using gin ((array[n, tenant]))".formatted(table));
        command(
                """
                insert into %s select i, i * %d %% 3, nullif(i * %d %% 7, 6),
                  (array['rq_ann', 'rq_bob'])[i %% 3]
                from generate_series(1, 24) i\
                """
                        .formatted(table, dice.between(1, 2), dice.between(1, 6)));
        for (var columns :
                dice.some(List.of("tenant", "tenant, n", "n, tenant", "(n + 1)", "who"), 3)) {
            command("create index on %s (%s)".formatted(table, columns));
        }
    }

    /// Returns DDL that changes which rows a role may see. Without this option, a later ALTER ROLE
    /// NOINHERIT changes the membership in PostgreSQL 15 and in Mainstay, but not in PostgreSQL 18.
    private String inheritOption() {
        return servers.isPostgres18() ? " with inherit " + dice.oneOf("true", "true", "false") : "";
    }

    private String change() {
        var table = dice.oneOf("a", "b");
        var member = dice.oneOf("rq_ann", "rq_bob");
        return "reset role; "
                + switch (dice.below(14)) {
                    case 0 ->
                            "grant %s to %s%s"
                                    .formatted(
                                            dice.oneOf("rq_team", "rq_team", "rq_owner"),
                                            member,
                                            inheritOption());
                    case 1 ->
                            "alter role %s %s"
                                    .formatted(
                                            member,
                                            dice.oneOf("noinherit", "bypassrls", "nobypassrls"));
                    case 2, 3 -> "alter table %s force row level security".formatted(table);
                    default -> policy(table);
                };
    }

    private String policy(String table) {
        var command =
                dice.oneOf("all", "all", "all", "select", "select", "insert", "update", "delete");
        boolean hasCheck =
                command.equals("insert")
                        || (List.of("all", "update").contains(command) && dice.percent(40));
        return "create policy %s on %s as %s for %s to %s%s%s"
                .formatted(
                        dice.name("p"),
                        table,
                        dice.percent(20) ? "restrictive" : "permissive",
                        command,
                        dice.percent(60) ? "public" : String.join(", ", dice.some(ROLES, 2)),
                        command.equals("insert") ? "" : " using (" + policyCondition(table) + ")",
                        hasCheck ? " with check (" + policyCondition(table) + ")" : "");
    }

    private String policyCondition(String table) {
        return switch (dice.below(table.equals("a") ? 10 : 7)) {
            case 0, 1 -> "tenant = current_setting('app.tenant')::int";
            case 2 -> "who = current_user";
            case 3 -> "n %s %d".formatted(dice.oneOf("<", ">", "<>"), dice.below(6));
            case 4 -> "id % 4 <> " + dice.below(4);
            case 5 -> dice.oneOf("true", "current_user = 'rq_ann'", table + "::text like '%1%'");
            case 6 ->
                    "(%s) %s (%s)"
                            .formatted(
                                    policyCondition(table),
                                    dice.oneOf("and", "or"),
                                    policyCondition(table));
            case 7 -> "exists (select from b where b.id = a.n)";
            case 8 ->
                    "n in (select n from %s)".formatted(dice.oneOf("b", "b_owner", "b_inlined()"));
            default -> "id > (select count(*) from b)";
        };
    }

    private void takeTurn(List<String> reads, List<String> writes) {
        command(
                "reset role; set app.tenant = %d; set enable_seqscan = %b; set enable_hashjoin = %b"
                        .formatted(dice.below(3), dice.percent(50), dice.percent(50)));
        command("set role " + dice.oneOf("rq_ann", "rq_ann", "rq_bob", "rq_bob", "rq_owner"));
        for (var table : List.of("a", "b")) {
            check(
                    "select set_config('visible.%s', array(select id from %s order by id)::text, false)"
                            .formatted(table, table),
                    Kind.QUERY);
            checkOwnPaths(table);
        }
        reads.forEach(sql -> check(sql, Kind.QUERY));
        command("begin");
        writes.forEach(sql -> check(sql, Kind.UNDONE_WRITE));
        command("rollback");
    }

    /// Reads a table in the ways that PostgreSQL lacks, which must show the rows that SELECT shows.
    private void checkOwnPaths(String table) {
        var expected = servers.askMainstay("select id from " + table + " order by 1").rows();
        var lsn = servers.askMainstay("select ha.snapshot_lsn()").rows().getFirst();
        var changes =
                "select new_values[1]::int from ha.changes(null, '{%s}') where operation = 'INSERT'"
                        .formatted(table);
        var past =
                "select id from %s for system_time as of '%s' where peek('%s', id) > 0"
                        .formatted(table, lsn, table);
        if (!parents.contains(table)) {
            checkOwnPath(changes, expected);
        }
        checkOwnPath(past, expected);
        // Only the policies of b read no other table.
        if (table.equals("b")) {
            var _ = servers.askMainstay("set ha.as_of = '" + lsn + "'");
            try {
                checkOwnPath("select id from b", expected);
            } finally {
                var _ = servers.askMainstay("reset ha.as_of");
            }
        }
    }

    private void checkOwnPath(String sql, List<String> expected) {
        var answer = servers.askMainstay(sql + " order by 1");
        if (!answer.error().isEmpty() || !answer.rows().equals(expected)) {
            throw new Finding("%s: expected %s, got %s".formatted(sql, expected, answer));
        }
    }

    private String read() {
        var x = dice.oneOf("a", "b");
        var y = dice.oneOf("a", "b");
        var from = source(x) + " x";
        var where = condition(x, "x");
        var other = "%s y".formatted(source(y));
        var on =
                dice.oneOf(
                                "x.n = y.id",
                                "x.id = y.n",
                                "x.id = peek('%s', y.id)".formatted(y),
                                "(x.n = y.id or x.id = peek('%s', y.id))".formatted(y))
                        + " and "
                        + condition(y, "y");
        return switch (dice.below(10)) {
            case 0 -> "select x.*, peek('%s', id) from %s where %s".formatted(x, from, where);
            case 1 -> "select min(id), max(id) from %s where %s".formatted(from, where);
            case 2 ->
                    "select x.id, y.id from %s %s join %s on %s where %s"
                            .formatted(from, dice.oneOf("", "left", "right"), other, on, where);
            case 3 -> "select x.id, y.id from %s full join %s on x.n = y.id".formatted(from, other);
            case 4 ->
                    "select id from %s where %s exists (select from %s where %s)"
                            .formatted(from, dice.oneOf("", "not", "n = 1 or"), other, on);
            case 5 ->
                    "select id from %s x where %s for %s"
                            .formatted(x, where, dice.oneOf("update", "key share"));
            case 6 ->
                    "select * from (select * from %s union all select * from %s) x where %s"
                            .formatted(source(x), source(x), where);
            case 7 ->
                    "with w as (select * from %s) select id, (select count(*) from %s where %s) from w x where %s"
                            .formatted(source(x), other, on, where);
            case 8 ->
                    "select id from %s x tablesample bernoulli (100) where %s".formatted(x, where);
            default ->
                    "select (select count(*) from %s_owner), (select count(*) from %s_definer())"
                            .formatted(x, y);
        };
    }

    /// Returns a way to read a table with the rights of the current role.
    private String source(String table) {
        return table
                + dice.oneOf(
                        "",
                        "",
                        "",
                        "",
                        "_invoker",
                        "_barrier",
                        "_inlined()",
                        "_called()",
                        "_nested");
    }

    private String condition(String table, String alias) {
        var peek = "peek('%s', %s.id)".formatted(table, alias);
        var plain =
                alias
                        + "."
                        + dice.oneOf("id = ", "n = ", "tenant = ", "id < 9 + ", "n + 1 = ")
                        + dice.between(1, 5);
        var branches =
                dice.times(
                        dice.between(2, 10),
                        () -> "(%s.id = %d and %s > 0)".formatted(alias, dice.below(25), peek));
        return switch (dice.below(6)) {
            case 0 -> plain;
            case 4 -> "%s > 0 and array[%s.n, %s.tenant] @> '{2}'".formatted(peek, alias, alias);
            case 1 -> peek + " > 0";
            case 2 -> peek + " > 0 and " + plain;
            case 3 -> "(" + String.join(" or ", branches) + ")";
            default -> "(select " + peek + ") > 2";
        };
    }

    private String write() {
        var table = dice.oneOf("a", "b");
        var target = table + dice.oneOf("", "", "_invoker") + " as x";
        var where = dice.percent(20) ? "" : " where " + condition(table, "x");
        var returning = dice.percent(50) ? " returning x.id, x.n" : "";
        var set =
                dice.oneOf(
                        "n = 2",
                        "n = x.n + 1",
                        "tenant = 1",
                        "id = x.id + 100",
                        "who = current_user");
        var row =
                "%d, %d, %d, current_user"
                        .formatted(dice.between(1, 40), dice.below(3), dice.below(6));
        return switch (dice.below(6)) {
            case 0, 1 -> "update %s set %s%s%s".formatted(target, set, where, returning);
            case 2 -> "delete from " + target + where + returning;
            case 3, 4 ->
                    "insert into %s values (%s) %s%s"
                            .formatted(
                                    target,
                                    row,
                                    dice.oneOf(
                                            "",
                                            "on conflict do nothing",
                                            "on conflict (id) do update set " + set),
                                    returning);
            default ->
                    """
                    merge into %s x using (values (%d)) s (k) on x.id = k and %s
                    when matched then %s when not matched then insert values (%s)\
                    """
                            .formatted(
                                    table,
                                    dice.between(1, 24),
                                    condition(table, "x"),
                                    dice.oneOf("delete", "update set " + set),
                                    row);
        };
    }

    private void command(String sql) {
        if (check(sql, Kind.COMMAND) != Verdict.SAME_RESULT) {
            throw new Finding("the command has failed");
        }
    }

    /// Errors must be the same too, and neither server may leak.
    private Verdict check(String sql, Kind kind) {
        script.add(sql);
        var outcome = servers.compare(new Statement(sql, kind, false));
        var state = Servers.state(outcome.actual());
        if (outcome.verdict() == Verdict.DIFFERENT
                || state.equals(LEAK)
                || !state.equals(Servers.state(outcome.expected()))) {
            throw new Finding(
                    "expected %s, got %s".formatted(outcome.expected(), outcome.actual()));
        }
        if (kind != Kind.COMMAND && !sql.contains("set_config")) {
            script.removeLast();
        }
        return outcome.verdict();
    }
}
