package dev.mainstay.sql.formats;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.sql.type.RandomJson;
import dev.mainstay.sql.type.json.JsonWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tables that hold jsonb as text, from before format 4, beside jsonb in its binary form.
class StoredJsonbTest {

    private final MemoryReplica replica = new MemoryReplica();
    private final TransactionManager transactions = replica.newTransactionManager();
    private final MemoryServer server = new MemoryServer(transactions);
    private final TextClient client = new TextClient();
    private final Session session = server.open(client);

    @AfterEach
    void close() {
        session.close();
        server.close();
    }

    private String ask(String sql) {
        return client.ask(session, sql).replaceAll("SELECT \\d+\n", "");
    }

    private String run(String sql) {
        var answer = ask(sql);
        assertThat(answer).as(sql).doesNotContain("! ");
        return answer;
    }

    /// Counts a text in all stored rows and chunks.
    private int stored(String text) {
        int count = 0;
        try (var view = replica.open();
                var records = view.records(new byte[] {'t'}, new byte[] {'u'}, false)) {
            while (records.next()) {
                var record = new String(records.value(), StandardCharsets.ISO_8859_1);
                count += record.split(text, -1).length - 1;
            }
        }
        return count;
    }

    @Test
    void newRowsGetTheBinaryForm_andOldOnesWithARewrite() {
        run(
                """
                create domain document as jsonb; create type pair as (a int, b document);
                create table t (a jsonb, b jsonb[], c document, d pair[], large jsonb)
                """);
        // The sort passes the values through the binary form if it spills.
        var insert =
                """
                insert into t select j, array[j], j, array[(1, j)::pair],
                    j || jsonb_build_object('filler', repeat('x', 9000))
                from (select '{"key": true}'::jsonb j order by random()) s
                """;
        run(insert);
        new OldData(server).storeJsonbAsText("t");
        int before = stored("\"key\": true");
        assertThat(before).isEqualTo(5);
        int binary = stored("key\u0004");
        run(insert);
        assertThat(stored("\"key\": true")).isEqualTo(before);
        assertThat(stored("key\u0004")).isGreaterThanOrEqualTo(binary + 5);
        assertThat(ask("select count(*), count(distinct t), count(distinct t::text) from t"))
                .isEqualTo("2|1|1\n");
        // The manual recommends this statement to convert a table.
        int converted = stored("key\u0004");
        run("alter table t alter a type jsonb using a #> '{}'");
        assertThat(stored("key\u0004")).isGreaterThanOrEqualTo(converted + 10);
    }

    @Test
    void bothForms_areOneValue_forIndexesTriggersAndRefreshes() {
        run(
                """
                create table t (id int primary key, doc jsonb unique);
                create index on t using hash (doc); create index on t using gin (doc);
                create trigger z before update on t for each row
                    execute function suppress_redundant_updates_trigger();
                insert into t values (1, '{"a": [1.0]}');
                create materialized view v as select * from t; create unique index on v (id);
                create table p (doc jsonb) partition by list (doc);
                create table p1 partition of p for values in ('{"a": [1.0]}')
                """);
        List.of("t", "v").forEach(new OldData(server)::storeJsonbAsText);
        var version = run("select xmin from v");
        run("create table u as select * from t");
        assertThat(ask("insert into t select 2, doc from u")).contains("23505");
        assertThat(ask("update t set doc = (select doc from u)")).isEqualTo("UPDATE 0\n");
        assertThat(ask("select t *= u from t, u")).isEqualTo("t\n");
        run("insert into p select doc from u; refresh materialized view concurrently v");
        assertThat(ask("select xmin from v")).isEqualTo(version);
        assertThat(ask("update t set doc = '{\"a\": [1.00]}'")).isEqualTo("UPDATE 1\n");
        run("set enable_seqscan = off");
        assertThat(ask("select doc from t where doc = '{\"a\": [1]}' and doc @> '{\"a\": [1]}'"))
                .isEqualTo("{\"a\": [1.00]}\n");
    }

    @Test
    void functions_answerAlike_forBothFormsAndForParsedValues() {
        var random = new RandomJson(2);
        var rows = new ArrayList<String>();
        for (int i = 0; i < 60; i++) {
            rows.add("(%d, '%s')".formatted(i, JsonWriter.write(random.next())));
        }
        run("create table texts (id int primary key, t text)");
        run("insert into texts values " + String.join(",", rows));
        run("create view parsed as select id, t::jsonb j from texts");
        run("create table as_text as table parsed");
        new OldData(server).storeJsonbAsText("as_text");
        run("create table as_binary as table parsed");
        for (var expression :
                List.of(
                        "j, jsonb_pretty(j), jsonb_hash(j), jsonb_strip_nulls(j), jsonb_send(j)",
                        "j -> 'k16', j ->> 'é', j -> 16, j ->> -1, j #> '{k0,1}', j['k1'][0]",
                        "j ? 'k7', j ?| '{a,é}', j ?& '{k0,k1}', j @> j, j @> '[1]', j <@ (j || j)",
                        "j || '{\"k1\": 2}', jsonb_build_array(j, j -> 0), to_tsvector(j)",
                        "jsonb_set('[0]', '{0}', j), jsonb_insert('[]' || j, '{1}', j)",
                        "jsonb_set(jsonb_build_array(j), '{0,1}', '5'), ('[]' || j) - 'a' #- '{0}'",
                        "jsonb_path_query_array(j, '$.**'), jsonb_path_query_array(j, '$[1 to"
                                + " last]')",
                        "jsonb_path_query_array(j, '$.*[*] ? (@ == $v.k0)', jsonb_build_object('v',"
                                + " j))",
                        "jsonb_path_query_array(j, '$.k1.keyvalue()', '{}', true), j @? '$.k0.*'",
                        "jsonb_path_query_array(j, '$.** ? (@.type() =="
                                + " \"object\").keyvalue().id')",
                        "jsonb_array_elements('[]' || j), rank() over (order by j)",
                        "jsonb_each(case jsonb_typeof(j) when 'object' then j end)")) {
            var query = "select id, " + expression + " from %s order by id";
            var expected = run(query.formatted("parsed"));
            assertThat(ask(query.formatted("as_text"))).as(expression).isEqualTo(expected);
            assertThat(ask(query.formatted("as_binary"))).as(expression).isEqualTo(expected);
        }
    }
}
