package dev.mainstay.sql.txn;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.TwoSessions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// An automatic retry leaves no trace of the attempt that has failed, or does not happen.
class RetriesTest {
    private final TwoSessions sessions = new TwoSessions();

    /// The first commit that has inserted into `conflicts` fails with 40001.
    @BeforeEach
    void createConflict() {
        sessions.ask(
                """
                create sequence attempts;
                create sequence s;
                create table conflicts (seen text);
                create function fail_once() returns trigger language plpgsql as $$
                begin
                  if nextval('attempts') = 1 then raise serialization_failure; end if;
                  return null;
                end $$;
                create constraint trigger fail_once after insert on conflicts initially deferred
                  for each row execute function fail_once()\
                """);
    }

    @AfterEach
    void close() {
        sessions.close();
    }

    /// Runs PL/pgSQL code that may set the variable `seen`, in a transaction that fails once.
    private String run(String code) {
        return sessions.ask(
                "do $$ declare seen text; c refcursor := 'c'; begin "
                        + code
                        + "; insert into conflicts values (seen); end $$");
    }

    /// Returns the value of `seen` in the second attempt.
    private String retried(String code) {
        assertThat(run(code)).isEqualTo("DO\n");
        assertThat(value("last_value from attempts")).isEqualTo("2");
        return value("seen from conflicts");
    }

    private String value(String expression) {
        return sessions.ask("select " + expression).lines().findFirst().orElseThrow();
    }

    private boolean isFree(int lock) {
        return sessions.askOther("select pg_try_advisory_xact_lock(" + lock + ")").startsWith("t");
    }

    @Test
    void advisoryLocks_areTakenOnce() {
        value("pg_advisory_lock(1)");
        retried(
                "perform pg_advisory_lock(1), pg_advisory_lock_shared(2), pg_advisory_lock(3 +"
                        + " last_value + is_called::int) from attempts");

        assertThat(isFree(4)).as("the lock that only the first attempt took").isTrue();
        value("pg_advisory_unlock(1), pg_advisory_unlock_shared(2)");
        assertThat(isFree(2)).isTrue();
        assertThat(isFree(1)).isFalse();
        value("pg_advisory_unlock(1)");
        assertThat(isFree(1)).isTrue();
    }

    @Test
    void advisoryLocks_areUnlockedOnce() {
        value("pg_advisory_lock(1), pg_advisory_lock(1)");
        retried("perform pg_advisory_unlock(1), pg_advisory_lock(2), pg_advisory_unlock(2)");

        assertThat(isFree(1)).isFalse();
        assertThat(isFree(2)).isTrue();
    }

    @Test
    void releaseOfAnEarlierLock_preventsTheRetry() {
        value("pg_advisory_lock(1)");

        assertThat(run("perform pg_advisory_unlock_all()")).startsWith("! 40001");
    }

    @Test
    void setval_preventsTheRetry() {
        assertThat(run("perform setval('s', nextval('s') + 10)")).startsWith("! 40001");
    }

    @Test
    void closeOfAHeldCursor_preventsTheRetry() {
        sessions.ask("declare c cursor with hold for select 1");

        assertThat(run("close c")).startsWith("! 40001");
    }

    @Test
    void currvalAndLastval_areRestored() {
        value("nextval('s')");

        assertThat(retried("seen := currval('s') || ' ' || lastval(); perform nextval('s')"))
                .isEqualTo("1 1");
    }

    @Test
    void seededRandomNumbers_repeat() {
        value("setseed(0.5)");
        var first = value("random()");
        value("setseed(0.5)");

        assertThat(retried("seen := random(); perform setseed(0.1)")).isEqualTo(first);
    }

    @Test
    void heldCursor_movesOnce() {
        sessions.ask("declare c no scroll cursor with hold for select generate_series(1, 3)");

        assertThat(retried("fetch c into seen")).isEqualTo("1");
        assertThat(sessions.ask("fetch c")).startsWith("2\n");
    }

    @Test
    void preparedStatementsAndCursors_areCreatedOnce() {
        sessions.ask("prepare old as select 1");
        retried(
                "deallocate old; prepare new as select 2; execute 'declare c cursor with hold for"
                        + " select 3'");

        assertThat(value("array_agg(name) from pg_prepared_statements")).isEqualTo("{new}");
        assertThat(sessions.ask("fetch c")).startsWith("3\n");
    }

    @Test
    void settingsAndListen_areRestored() {
        var code =
                """
                select concat_ws(' ', current_setting('my.flag', true) is null, current_setting('work_mem'), count(*))
                  into seen from pg_listening_channels();
                perform set_config('my.flag', 'on', false), set_config('work_mem', '1MB', false);
                listen news\
                """;

        assertThat(retried(code)).isEqualTo("t 4MB 0");
    }

    private void executeInsert() {
        sessions.bind("", "insert into conflicts values (pg_try_advisory_lock(1))");
        sessions.execute("", 0);
    }

    @Test
    void retryAtSync_takesItsLockOnce() {
        assertThat(sessions.send(this::executeInsert)).isEqualTo("INSERT 0 1\n");

        value("pg_advisory_unlock(1)");
        assertThat(isFree(1)).isTrue();
    }

    @Test
    void retryAtSync_neverDropsTheReplyToALaterMessage() {
        var answer =
                sessions.send(() -> {
                    executeInsert();
                    sessions.closeStatement("s");
                });

        assertThat(answer).startsWith("INSERT 0 1\nclosed\n! 40001");
    }
}
