package dev.mainstay.jepsen.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.cluster.ExternalCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Checks that tools can read a Mainstay database, whatever was done to it: every catalog relation
/// can be selected, and its dump restores. Each method answers what it found wrong.
final class CatalogChecks {

    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /// The server's version, and a word that is new in each dump.
    private static final Pattern DUMPED_BY =
            Pattern.compile("(?m)^(-- Dumped from|.(un)?restrict ).*$");

    /// What PostgreSQL dumps of `dump.sql`, and what we dump with the same meaning.
    private static final Map<String, String> OWN_WORDING =
            Map.of(
                    ", toast.autovacuum_enabled=off",
                    "",
                    "f(a, c, ordinality)",
                    "f(a, c, d, ordinality)",
                    "GROUP BY DISTINCT account.secret;",
                    "GROUP BY account.secret;");

    private final int postgres;
    private final int mainstay;

    /// Both servers, by their ports, have run the same statements and so have the same roles.
    CatalogChecks(int postgres, int mainstay) {
        this.postgres = postgres;
        this.mainstay = mainstay;
    }

    /// Selects all columns of all catalog relations as text, in binary and as JSON.
    List<String> selectAll(SqlClient client) throws IOException {
        var relations =
                client.run(
                                "select oid::regclass from pg_class where relkind in ('r', 'v') and"
                                        + " relnamespace in ('pg_catalog'::regnamespace,"
                                        + " 'information_schema'::regnamespace)")
                        .rows();
        assertThat(relations).hasSizeGreaterThan(200);
        var found = new ArrayList<String>();
        for (var relation : relations) {
            var all = "select * from " + relation;
            note(found, all, client.run(all));
            note(found, all + ", in binary", client.runBinary(all));
            var json = "select count(to_json(r)) from " + relation + " r";
            note(found, json, client.run(json));
        }
        for (var expression :
                List.of(
                        "adbin, adrelid) from pg_attrdef",
                        "conbin, conrelid) from pg_constraint",
                        "indexprs, indrelid) from pg_index",
                        "indpred, indrelid) from pg_index",
                        "proargdefaults, 0) from pg_proc",
                        "typdefaultbin, 0) from pg_type")) {
            var query = "select pg_get_expr(" + expression;
            note(found, query, client.run(query));
        }
        return found;
    }

    private static void note(List<String> found, String what, SqlClient.Answer answer) {
        if (!answer.error().isEmpty()) {
            found.add(what + ": " + answer.error());
        }
    }

    /// Compares the dumps of both servers' schemas. A restore cannot show what the first dump
    /// lacks.
    List<String> compareSchemas() throws IOException {
        var found = new ArrayList<String>();
        var program = List.of("pg_dump", "--schema-only", "--schema=public");
        var expected = run(program, postgres, "postgres", "", found);
        for (var wording : OWN_WORDING.entrySet()) {
            expected = expected.replace(wording.getKey(), wording.getValue());
        }
        compare(
                "beside that of PostgreSQL",
                expected,
                run(program, mainstay, "postgres", "", found),
                found);
        return found;
    }

    /// Restores Mainstay's dump into a new database of PostgreSQL, and into Mainstay after emptying
    /// it. Both must dump the same again.
    List<String> dumpAndRestore() throws IOException {
        var found = new ArrayList<String>();
        var dump = dump(mainstay, "postgres", found);
        try (var client = new SqlClient(postgres, "postgres", Map.of())) {
            client.run("drop database if exists restored");
            note(found, "create database", client.run("create database restored"));
        }
        restore(dump, postgres, "restored", found);
        compare("restored into PostgreSQL", dump, dump(postgres, "restored", found), found);
        empty(found);
        restore(dump, mainstay, "postgres", found);
        compare("restored into Mainstay", dump, dump(mainstay, "postgres", found), found);
        return found;
    }

    private void empty(List<String> found) throws IOException {
        try (var client = new SqlClient(mainstay, "postgres", Map.of())) {
            var schemas =
                    "select oid::regnamespace from pg_namespace where nspname !~"
                            + " '^(pg_.*|information_schema|ha)$'";
            for (var schema : client.run(schemas).rows()) {
                note(found, "drop " + schema, client.run("drop schema " + schema + " cascade"));
            }
            note(
                    found,
                    "create public",
                    client.run(
                            "create schema public authorization pg_database_owner; grant usage on"
                                + " schema public to public; comment on schema public is 'standard"
                                + " public schema'"));
        }
    }

    private static String dump(int port, String database, List<String> found) throws IOException {
        return run(List.of("pg_dump"), port, database, "", found);
    }

    private static void restore(String dump, int port, String database, List<String> found)
            throws IOException {
        run(List.of("psql", "-Xq", "-v", "VERBOSITY=terse"), port, database, dump, found);
    }

    private static String run(
            List<String> program, int port, String database, String input, List<String> found)
            throws IOException {
        var line = new ArrayList<>(program);
        line.addAll(
                List.of(
                        "-h",
                        "127.0.0.1",
                        "-p",
                        Integer.toString(port),
                        "-U",
                        "postgres",
                        database));
        var ran =
                ExternalCommand.run(
                        line, Map.of("PGTZ", "UTC", "LC_ALL", "C.UTF-8"), input, PATIENCE);
        if (!ran.succeeded() || !ran.err().isEmpty()) {
            found.add(line + ": " + ran.err());
        }
        return ran.out();
    }

    static void compare(String when, String first, String second, List<String> found) {
        var before = DUMPED_BY.matcher(first).replaceAll("").lines().toList();
        var after = DUMPED_BY.matcher(second).replaceAll("").lines().toList();
        if (!before.equals(after)) {
            found.add(
                    "%s, the dump lost %s and got %s"
                            .formatted(when, without(before, after), without(after, before)));
        }
    }

    private static List<String> without(List<String> lines, List<String> others) {
        var rest = new ArrayList<>(lines);
        others.forEach(rest::remove);
        return rest;
    }
}
