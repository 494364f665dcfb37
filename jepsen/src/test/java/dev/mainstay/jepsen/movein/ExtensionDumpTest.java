package dev.mainstay.jepsen.movein;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.cluster.ExternalCommand;
import dev.mainstay.jepsen.cluster.MainstayCluster;
import dev.mainstay.jepsen.cluster.PostgresServers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A database with pgcrypto, earthdistance and tablefunc moves in and out by `pg_dump`. Each side
/// encrypts messages, which the other side must decrypt.
@Tag("blackbox")
@Tag("long")
@Tag("release")
@Tag("replication")
class ExtensionDumpTest {

    /// The script whose tables `pair` and `message` have test keys, and the options to try.
    private static final Path CIPHERS =
            Path.of(
                    System.getProperty("mainstay.home", ""),
                    "sql/engine/src/test/resources/dev/mainstay/sql/scripts",
                    "extension/pgcrypto-ciphers.txt");

    private static final String SCHEMA =
            """
            create extension earthdistance cascade; create extension tablefunc;
            create table place (lat float8, lon float8, spot earth, area cube unique);
            create index on place using gist (ll_to_earth(lat, lon));
            create index on place using gist (spot);
            insert into place values (1, 2, ll_to_earth(1, 2), '(3, 4),(1, 2)');
            create function own(text) returns setof tablefunc_crosstab_2
                as '$libdir/tablefunc', 'crosstab' language c stable strict;
            create view pivot as select * from crosstab('values (1, 2, 3)') as t (a int, b int);
            create view near as select area, cube(lat) from place
                where earth_box(ll_to_earth(1, 2), 10) @> ll_to_earth(lat, lon);
            create table sealed (plain text, options text, name text, sym text, pub bytea);
            """;

    private static final String ENCRYPT =
            """
            insert into sealed select plain, options, name,
                armor(pgp_sym_encrypt(plain, 'pä', options)),
                pgp_pub_encrypt(plain, public, options)
            from message, pair, unnest(array[0, 7, 5461, 12000]) n,
                repeat('ä' || chr(10), n) plain;
            """;

    private static final String READ =
            """
            table pivot; table near; select * from own($$values ('a', 'b', 'c')$$);
            select count(*), bool_and(pgp_sym_decrypt(dearmor(sym), 'pä', options) = plain
                and pgp_pub_decrypt(pub, secret, 'pw', options) = plain)
            from sealed join pair using (name);
            """;

    @TempDir private Path folder;

    @Test
    void dumpsLoadInBothDirections_andEachSideDecryptsTheOthersMessages() throws Exception {
        var keys =
                Files.readAllLines(CIPHERS).stream()
                        .filter(line -> line.matches("(create|insert) .*"))
                        .collect(Collectors.joining(";", "", ";"));
        try (var postgres = PostgresServers.start(0);
                var cluster = MainstayCluster.startCalm(1)) {
            var source = url(postgres.port(0), "postgres");
            var target = url(cluster.sqlPort(0), "postgres");
            var back = url(postgres.port(0), "back");
            psql(source, "create database back;" + keys + SCHEMA + ENCRYPT);

            psql(target, dump(source));
            // Mainstay reads a session key with a cipher of its own, but refuses to write one.
            psql(target, "update message set options = replace(options, 's2k-cipher', 'cipher')");
            psql(target, ENCRYPT);
            // Version 1.1 of earthdistance finds its own objects only on the search path.
            psql(back, dump(target).replace("'search_path', ''", "'search_path', 'public'"));

            assertThat(psql(target, READ))
                    .isEqualTo(psql(back, READ))
                    .isEqualTo("1|3\n(3, 4),(1, 2)|(1)\na|c|\n144|t\n");
        }
    }

    /// Dumps into a file, because [ExternalCommand] reads output as Latin-1.
    private String dump(String url) throws IOException {
        var file = folder.resolve("dump.sql");
        run("", "pg_dump", "-f", file.toString(), url);
        return Files.readString(file);
    }

    private static String url(int port, String database) {
        return "postgresql://postgres@127.0.0.1:%d/%s?client_encoding=UTF8"
                .formatted(port, database);
    }

    private static String psql(String url, String script) throws IOException {
        return run(script, "psql", "-XqAt", "-v", "ON_ERROR_STOP=1", url);
    }

    private static String run(String input, String... command) throws IOException {
        var ran = ExternalCommand.run(List.of(command), Map.of(), input, Duration.ofMinutes(5));
        assertThat(ran.exit()).as(ran.err()).isZero();
        return ran.out();
    }
}
