package dev.mainstay.server.cli.warmup;

import com.google.common.base.Splitter;
import com.google.common.io.Resources;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.postgresql.PGConnection;
import org.postgresql.ds.PGSimpleDataSource;

/// The part of the training run that behaves like an application: it logs in with a password, and
/// uses foreign keys, partitions, policies, triggers, a queue and a publication. Without it, the
/// first such transactions after a restart or a promotion would wait while the JVM loads their
/// classes.
///
/// @param address the host and SQL port of any member
record WarmupApplication(String address) {

    /// Enough for the driver to prepare its statements, and for those to get generic plans.
    private static final int ROUNDS = 12;

    /// @param archive a folder to which the cluster archives meanwhile
    void run(Path archive) throws IOException, SQLException {
        try (var owner = connect("postgres");
                var setting = owner.createStatement()) {
            var folder = owner.unwrap(PGConnection.class).escapeLiteral("file://" + archive);
            setting.execute("ALTER SYSTEM SET ha.archive = '%s'".formatted(folder));
            for (var statement : statements("schema.sql")) {
                execute(owner, statement, 0);
            }
            var transactions = statements("transactions.sql");
            try (var clerk = connect("clerk")) {
                for (int round = 1; round <= ROUNDS; round++) {
                    for (var statement : transactions) {
                        execute(clerk, statement, round);
                    }
                }
                var copy = clerk.unwrap(PGConnection.class).getCopyAPI();
                copy.copyIn("COPY task (what) FROM STDIN", new StringReader("copied\n"));
            }
            execute(
                    owner,
                    "SELECT count(*) FROM pg_logical_slot_get_binary_changes('changes', NULL, NULL,"
                            + " 'proto_version', '1', 'publication_names', 'changes')",
                    0);
        }
    }

    private Connection connect(String user) throws SQLException {
        var source = new PGSimpleDataSource();
        source.setUrl("jdbc:postgresql://%s/postgres?socketTimeout=60".formatted(address));
        source.setOptions("-c ha.route=leader");
        return source.getConnection(user, user);
    }

    private static List<String> statements(String file) throws IOException {
        var url = Resources.getResource(WarmupApplication.class, file);
        return Splitter.on("\n\n").splitToList(Resources.toString(url, StandardCharsets.UTF_8));
    }

    private static void execute(Connection connection, String sql, int round) throws SQLException {
        try (var statement = connection.prepareStatement(sql)) {
            long parameters = sql.chars().filter(letter -> letter == '?').count();
            for (int i = 1; i <= parameters; i++) {
                statement.setInt(i, round);
            }
            statement.execute();
        }
    }
}
