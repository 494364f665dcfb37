package dev.mainstay.sql.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.ScriptsTest;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The system catalogs are computed, so no index enforces the unique keys that tools join on.
class CatalogUniqueKeysTest {

    private static final String OBJECTS =
            """
            do $$ declare e text; begin
              for e in select name from pg_available_extensions loop
                execute format('create extension if not exists %I cascade', e);
              end loop;
              for i in 1..4 loop execute format('create role r%s; create schema s%1$s', i); end loop;
            end $$;
            alter default privileges for role r1, r2, r3, r4 in schema s1, s2, s3, s4 grant select on tables to public;
            grant r1 to r2, r3 with admin option; grant r1 to r4 granted by r2; grant r1 to r4 granted by r3;
            alter role r1 set work_mem = 100; alter role r1 in database postgres set work_mem = 200;
            comment on schema public is 'a'; comment on schema pg_catalog is 'b'; comment on role r1 is 'c';
            comment on database postgres is 'd'; comment on extension plpgsql is 'e'; comment on extension hstore is 'f';
            create type e as enum ('a', 'c'); alter type e add value 'b' before 'c'; create type _e as (a int);
            create type span as range (subtype = int); create domain d as int not null check (value > 0);
            create table t (k serial primary key, a d not null default 1, b text, up int references t) partition by list (k);
            create table p partition of t for values in (1); create table q partition of t default;
            create index on t (lower(b), lower(b)) include (a); create statistics st on a, b, (a + 1) from t;
            create table base (a int not null, b int, constraint base_a_not_null check (a > 0));
            create table child () inherits (base); create statistics inherited on a, b from base;
            insert into t (b) values ('x'), ('y'); insert into base values (1, 1); insert into child values (2, 2);
            create view v as table t; create materialized view m as table t; create policy mine on t using (true);
            create function f() returns trigger language plpgsql as 'begin return new; end';
            create constraint trigger late after insert on t for each row execute function f();
            create aggregate total (int) (sfunc = int4pl, stype = int); create collation co from "C";
            create operator === (function = int4eq, leftarg = int, rightarg = int, commutator = ===);
            create cast (e as int) with inout; create text search configuration own (copy = english);
            create publication pub for table t, p, base, child, tables in schema s1;
            select lo_from_bytea(7, repeat('x', 5000)::bytea); comment on large object 7 is 'g';
            grant select on pg_authid, t to r1; analyze
            """;

    @Test
    void everyUniqueKeyOfPostgres_holdsInBothShapes() throws IOException {
        var duplicates = new ArrayList<String>();
        try (var server = new MemoryServer();
                var connection = server.connect()) {
            assertThat(connection.ask(OBJECTS)).doesNotContain("! ");
            for (int version : List.of(15, 18)) {
                connection.ask("set ha.postgres_version = " + version);
                var lines =
                        Files.readAllLines(
                                ScriptsTest.RESOURCES.resolve(
                                        "system/unique-keys-" + version + ".txt"));
                for (var line : lines.subList(1, lines.size())) {
                    var key = line.split("\\|", 2);
                    var answer =
                            connection.ask(
                                    "select %s from %s group by %1$s having count(*) > 1 limit 5"
                                            .formatted(key[1], key[0]));
                    if (!answer.strip().equals("SELECT 0")) {
                        duplicates.add(version + " " + line + ": " + answer);
                    }
                }
            }
        }
        assertThat(duplicates).isEmpty();
    }
}
