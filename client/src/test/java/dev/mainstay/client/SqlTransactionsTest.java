package dev.mainstay.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SqlTransactionsTest {

    /// The results of the next commits and queries for outcomes: "" is success, five characters are
    /// an SQLSTATE, and any other text is the query's result.
    private final ArrayDeque<String> commits = new ArrayDeque<>();

    private final ArrayDeque<String> outcomes = new ArrayDeque<>();
    private String key = "";
    private int open;
    private int runs;

    private final SqlTransactions transactions =
            SqlTransactions.over(database()).withPatience(Duration.ofSeconds(5));

    private static <T> T fake(Class<T> type, InvocationHandler answers) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, answers));
    }

    private DataSource database() {
        return fake(
                DataSource.class,
                (self, method, arguments) -> {
                    open++;
                    return connection();
                });
    }

    private Connection connection() {
        return fake(
                Connection.class,
                (self, method, arguments) -> {
                    switch (method.getName()) {
                        case "commit" -> fail(commits.remove());
                        case "close" -> open--;
                        default -> {}
                    }
                    return switch (method.getName()) {
                        case "isWrapperFor", "getAutoCommit" -> false;
                        case "createStatement" -> fake(Statement.class, this::statement);
                        case "prepareStatement" -> fake(PreparedStatement.class, this::question);
                        default -> null;
                    };
                });
    }

    private @Nullable Object statement(Object self, Method method, Object[] with) {
        if (method.getName().equals("execute")) {
            key = with[0].toString().split("'", -1)[1];
            return false;
        }
        return method.getReturnType() == ResultSet.class ? row(key) : null;
    }

    private @Nullable Object question(Object self, Method method, Object[] with)
            throws SQLException {
        if (!method.getName().equals("executeQuery")) {
            return null;
        }
        var answer = outcomes.remove();
        fail(answer);
        return row(answer);
    }

    private static ResultSet row(String answer) {
        return fake(
                ResultSet.class,
                (of, call, column) -> call.getName().equals("next") ? (Object) true : answer);
    }

    private static void fail(String state) throws SQLException {
        if (state.length() == 5) {
            throw new SQLException("state " + state, state);
        }
    }

    private int run() throws SQLException, InterruptedException {
        return transactions.inTransaction(connection -> ++runs);
    }

    @Test
    void aConflict_isRunAgain() throws Exception {
        commits.addAll(List.of("40001", "40001", ""));

        assertThat(run()).isEqualTo(3);
        assertThat(open).isZero();
    }

    @Test
    void aCommitWithoutAnAnswer_isAskedFor_andNotRepeated() throws Exception {
        commits.add("08006");
        outcomes.addAll(List.of("57P03", "committed"));

        assertThat(run()).isEqualTo(1);
    }

    @Test
    void aCommitThatGotLost_isRunAgain() throws Exception {
        commits.addAll(List.of("08007", ""));
        outcomes.add("aborted");

        assertThat(run()).isEqualTo(2);
    }

    @Test
    void aNodeOfTheLastRelease_isAskedWithoutAPosition() throws Exception {
        commits.add("08006");
        outcomes.addAll(List.of("42883", "committed"));

        assertThat(run()).isEqualTo(1);
    }

    @Test
    void anOutcomeThatTheClusterDoesNotKnow_isUnknown_andNotRepeated() {
        commits.add("XX000");
        outcomes.add("unknown");

        assertThatThrownBy(this::run).hasFieldOrPropertyWithValue("SQLState", "08007");
        assertThat(runs).isEqualTo(1);
    }

    @Test
    void whatTheDatabaseRefuses_isThrown_andNotRepeated() {
        commits.add("23503");

        assertThatThrownBy(this::run).isInstanceOf(SQLException.class).hasMessage("state 23503");
        assertThat(runs).isEqualTo(1);
        assertThat(open).isZero();
    }
}
