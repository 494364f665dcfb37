package dev.mainstay.sql.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.script.Server;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Queries that need few rows read few rows, as EXPLAIN ANALYZE counts them.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EarlyStopTest {
    private static final int ROWS_READ_MAX = 150;
    private static final Pattern SCAN =
            Pattern.compile("(?:Seq|Index|Index Only) Scan.*actual rows=(\\d+) loops=(\\d+)");

    private final MemoryServer server = new MemoryServer();
    private final Server.Connection session = server.connect();

    @BeforeAll
    void fill() {
        var answer =
                session.ask(
                        """
                        create table users (id int primary key, name varchar(20) unique, score int);
                        create table posts (id bigint primary key, author int, title text);
                        insert into users select i, 'u' || i, i % 250
                          from generate_series(1, 1000) i;
                        insert into posts select i, i % 1000 + 1, 't' || i
                          from generate_series(1, 2000) i;
                        create index on users (score);
                        create index on posts (author);
                        create view counts as
                          select author, count(*) n from posts group by author;
                        create view everything as
                          select id from users union all select id from posts;
                        analyze users, posts
                        """);
        assertThat(answer).doesNotContain("!");
    }

    @AfterAll
    void close() {
        session.close();
        server.close();
    }

    private void check(String step, String sql) {
        var plan = session.ask("explain (analyze, costs off, timing off) " + sql);
        long read =
                SCAN.matcher(plan)
                        .results()
                        .mapToLong(scan ->
                                Long.parseLong(scan.group(1)) * Long.parseLong(scan.group(2)))
                        .sum();
        assertThat(plan).contains(step);
        assertThat(read).as(plan).isBetween(1L, (long) ROWS_READ_MAX);
    }

    @Test
    void sort_readsOnlyTheFirstGroups_ofAPartlySortedInput() {
        check("Presorted Key: score", "select id from users order by score, name limit 3");
        check(
                "Incremental Sort",
                "select p.id from posts p join users u on u.id = p.author order by u.id desc, title"
                        + " limit 3");
    }

    @Test
    void groups_stream() {
        check("GroupAggregate", "select * from counts order by author desc limit 3");
        check("GroupAggregate", "select title, author, count(*) from posts group by 1, 2 limit 3");
        check("GroupAggregate", "select exists (select from counts where n > 1)");
        check(
                "Group Key: ()",
                "select author, count(*) from posts group by rollup (author) order by 1 limit 3");
        check("InitPlan", "select exists (select distinct title from posts order by 1 limit 1)");
        check("Unique", "select distinct author from posts order by 1 limit 3");
        check("Unique", "select distinct on (author) id from posts order by author, title limit 3");
        check("Limit", "select distinct score from users where score = 7");
    }

    @Test
    void window_streams_andEndsAtItsRunCondition() {
        check(
                "WindowAgg",
                "select rank() over (partition by author order by title) from posts limit 3");
        check(
                "Run Condition",
                "select * from (select row_number() over (order by name) n from users) w where n ="
                        + " 3");
    }

    @Test
    void union_mergesItsOperands() {
        check("Merge Append", "select * from everything order by id desc limit 3");
        check(
                "Merge Append",
                "select id from users union select author from posts order by 1 limit 3");
        check("Merge Append", "select max(id) from everything having max(id) > 0");
    }

    @Test
    void join_startsWithoutReadingASide() {
        check("Merge Full Join", "select * from users full join posts using (id) limit 3");
        check("Nested Loop", "select exists (select from posts join users u on u.id = author)");
        check(
                "Nested Loop",
                "select id from users where id in (select author from posts) order by name limit"
                        + " 3");
        check("Append", "select from users u join everything e using (id) order by name limit 3");
    }

    @Test
    void longChainOfJoins_keepsTheOrderOfItsFirstTable() {
        var sql = new StringBuilder("select * from users u0");
        for (int i = 1; i < 12; i++) {
            sql.append(" left join users u%d on u%d.id = u%d.score".formatted(i, i, i - 1));
        }
        check("Nested Loop Left Join", sql + " order by u0.name limit 3");
    }

    @Test
    void cursor_isPlannedForItsFirstRows() {
        var query = "select author, max(title) from posts group by 1 order by 1";
        session.ask("set cursor_tuple_fraction = 0.01");
        assertThat(session.ask("explain " + query)).contains("HashAggregate");
        assertThat(session.ask("explain declare c cursor for " + query)).contains("GroupAggregate");
    }

    @Test
    void settings_turnStepsOffAndOn() {
        assertThat(
                        explainWithout(
                                "incremental_sort",
                                "select from users order by score, name limit 3"))
                .doesNotContain("Incremental");
        assertThat(
                        explainWithout(
                                "mergejoin",
                                "select from users full join posts using (id) limit 3"))
                .contains("Hash Full Join");
        assertThat(explainWithout("hashagg", "select title from posts group by 1"))
                .contains("GroupAggregate");
        assertThat(explainWithout("sort", "select * from users order by name"))
                .doesNotContain("Sort");
        assertThat(explainWithout("hashjoin", "select from users join posts on name = title"))
                .contains("Merge Join");
    }

    private String explainWithout(String method, String sql) {
        return session.ask(
                "begin; set local enable_%s = off; explain %s; rollback".formatted(method, sql));
    }

    @Test
    void anyComparison_getsAPlanThatStartsSoon() {
        check("GroupAggregate", "select 1 < any (select n from counts)");
    }

    @Test
    void lateralLookup_isAnOrdinaryJoin() {
        check(
                "posts_author_idx",
                "select p.id from posts p left join lateral (select name from users where id ="
                        + " p.author) u on true where u.name = 'u7'");
    }

    @Test
    void joinOnTheNullableSide_isParameterizedAsAWhole() {
        check(
                "posts_author_idx",
                "select x.* from users u left join (select author, coalesce(v.score, 0) from posts"
                    + " p left join users v on v.id = p.id) x on x.author = u.id where u.id < 4");
    }

    @Test
    void unusedGroupedView_isNotRead() {
        assertThat(
                        session.ask(
                                "explain select u.id from users u left join counts c on c.author ="
                                        + " u.id"))
                .doesNotContain("posts");
    }

    @Test
    void subqueryInTheConditionOfAnOuterJoin_becomesASemiJoin() {
        check(
                "posts_author_idx",
                "select v.name from users u left join users v on v.id = u.score and v.id in (select"
                        + " author from posts) where u.id < 4");
    }
}
