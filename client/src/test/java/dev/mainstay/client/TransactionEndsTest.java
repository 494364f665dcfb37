package dev.mainstay.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TransactionEndsTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "COMMIT",
                "select 1;End;select 2",
                "/* a /* b */ ; */ -- c\n abort",
                "rollback work and chain",
                "prepare transaction 'p'",
                "select '\\'; commit",
                "select E'''\\''; commit",
                "select $1, a$b$; commit",
                "do $a$ $$ $a$; commit",
                "select begin atomic from t; commit",
                "create function f() returns int begin atomic select 1; end; end",
                "create procedure p() begin atomic end; rollback"
            })
    void anEnd_isFound(String text) {
        assertThat(TransactionEnds.occurIn(text)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "begin; savepoint s; rollback to s; ROLLBACK TRANSACTION TO SAVEPOINT s",
                "prepare transaction as select 1",
                "select case when a then 1 end; table committed",
                "select '; commit', \"; commit\", e'\\'; commit' -- ; commit",
                "/* /* */ ; commit */ select '",
                "do $$begin perform 1; commit; end$$",
                "create function f() returns int begin atomic select 1; end"
            })
    void otherStatements_andQuotedText_pass(String text) {
        assertThat(TransactionEnds.occurIn(text)).isFalse();
    }
}
