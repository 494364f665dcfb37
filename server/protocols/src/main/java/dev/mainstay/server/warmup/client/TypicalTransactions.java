package dev.mainstay.server.warmup.client;

import java.io.IOException;
import java.util.List;
import java.util.Random;

/// The short transactions that most applications run: reads, updates, inserts and deletes by key,
/// prepared and as text, a function and a trigger, and now and then a wait for a row. Belongs to
/// one thread.
///
/// The JVM compiles only the branches that it has seen taken, and compiles a method again when a
/// client takes another. So the mix aims at variety on the common path, not at rare features.
public final class TypicalTransactions {

    /// How many transactions that write are in one [#runRound].
    public static final int PER_ROUND = 4;

    private static final int ACCOUNTS = 5_000;
    private static final int BRANCHES = 10;

    /// How many of the newest events are kept.
    private static final int EVENTS = 100;

    private static final List<String> TABLES =
            List.of(
                    "CREATE TABLE branch (id int PRIMARY KEY, balance int, note char(88))",
                    "CREATE TABLE account (id int PRIMARY KEY, branch int, balance int,"
                            + " note char(84))",
                    "CREATE TABLE transfer (account int, branch int, amount int, made timestamp,"
                            + " note char(22))",
                    "CREATE TABLE event (id bigserial PRIMARY KEY, account int, what text NOT NULL,"
                            + " price numeric, made timestamptz DEFAULT now())",
                    "CREATE INDEX ON event (account)",
                    "INSERT INTO branch SELECT n, 0 FROM generate_series(1, " + BRANCHES + ") n",
                    "INSERT INTO account SELECT n, 1, 0, '' FROM generate_series(1, %d) n"
                            .formatted(ACCOUNTS),
                    "ANALYZE branch, account");

    private static final List<String> ROUTINES =
            List.of(
                    """
                    CREATE FUNCTION check_event() RETURNS trigger LANGUAGE plpgsql AS $$
                    BEGIN
                        IF TG_OP = 'INSERT' AND NEW.price IS NOT NULL THEN
                            NEW.made := now();
                        END IF;
                        RETURN NEW;
                    END $$
                    """,
                    "CREATE TRIGGER check_event BEFORE INSERT ON event"
                            + " FOR EACH ROW EXECUTE FUNCTION check_event()",
                    """
                    CREATE FUNCTION deposit(target int, amount int) RETURNS int LANGUAGE plpgsql AS $$
                    DECLARE
                        total int;
                    BEGIN
                        SELECT balance INTO total FROM account WHERE id = target;
                        IF NOT FOUND THEN
                            RAISE EXCEPTION 'no account %', target;
                        END IF;
                        total := total + amount;
                        UPDATE account SET balance = total WHERE id = target;
                        RETURN total;
                    END $$
                    """);

    private static final String UPDATE_ACCOUNT =
            "UPDATE account SET balance = balance + $1 WHERE id = $2";
    private static final String UPDATE_BRANCH =
            "UPDATE branch SET balance = balance + $1 WHERE id = $2";
    private static final String READ_ACCOUNT = "SELECT balance FROM account WHERE id = $1";
    private static final String INSERT_TRANSFER =
            "INSERT INTO transfer (account, branch, amount, made)"
                    + " VALUES ($1, $2, $3, CURRENT_TIMESTAMP)";

    private final WireClient first;
    private final WireClient second;
    private final Random random = new Random(1);
    private int rounds;

    /// Creates the tables and the routines.
    public TypicalTransactions(WireClient first, WireClient second) throws IOException {
        this.first = first;
        this.second = second;
        for (var statement : TABLES) {
            first.query(statement);
        }
        for (var statement : ROUTINES) {
            first.query(statement);
        }
    }

    /// Runs [#PER_ROUND] transactions that write, and a few reads. No transaction stays open.
    public void runRound() throws IOException {
        rounds++;
        transferConcurrently();
        transferAsText();
        recordEvent();
        second.execute(READ_ACCOUNT, anyAccount());
        second.execute(
                "SELECT id, what, price, made FROM event WHERE account = $1 ORDER BY id LIMIT 5",
                rounds % BRANCHES);
    }

    /// Runs two transfers at once. In every other round the second waits for a row of the first.
    private void transferConcurrently() throws IOException {
        int account = anyAccount();
        int branch = anyBranch();
        int otherAccount = account % ACCOUNTS + 1;
        int otherBranch = rounds % 2 == 0 ? branch : branch % BRANCHES + 1;
        beginTransfer(first, account);
        beginTransfer(second, otherAccount);
        first.execute(UPDATE_BRANCH, anyAmount(), branch);
        second.send(UPDATE_BRANCH, anyAmount(), otherBranch);
        endTransfer(first, account, branch);
        second.awaitReady();
        endTransfer(second, otherAccount, otherBranch);
    }

    private void beginTransfer(WireClient client, int account) throws IOException {
        client.execute("BEGIN");
        client.execute(UPDATE_ACCOUNT, anyAmount(), account);
        client.execute(READ_ACCOUNT, account);
    }

    private void endTransfer(WireClient client, int account, int branch) throws IOException {
        client.execute(INSERT_TRANSFER, account, branch, anyAmount());
        client.execute("COMMIT");
    }

    /// Runs statements with constants, which go through the parser and the planner.
    private void transferAsText() throws IOException {
        int account = anyAccount();
        first.query("SELECT balance, note FROM account WHERE id = " + account);
        first.query(
                "UPDATE account SET balance = balance + " + anyAmount() + " WHERE id = " + account);
    }

    private void recordEvent() throws IOException {
        second.execute("BEGIN");
        second.execute(
                "INSERT INTO event (account, what, price) VALUES ($1, $2, $3) RETURNING id",
                rounds % BRANCHES,
                "event " + rounds,
                anyAmount() + ".95");
        second.execute("SELECT deposit($1, $2)", anyAccount(), anyAmount());
        second.execute("SELECT * FROM branch WHERE id = $1 FOR UPDATE", anyBranch());
        second.execute("DELETE FROM event WHERE id = $1", rounds - EVENTS);
        second.execute("COMMIT");
    }

    private int anyAccount() {
        return 1 + random.nextInt(ACCOUNTS);
    }

    private int anyBranch() {
        return 1 + random.nextInt(BRANCHES);
    }

    private int anyAmount() {
        return random.nextInt(-5_000, 5_000);
    }

    public void dropObjects() throws IOException {
        first.query("DROP TABLE branch, account, transfer, event");
        first.query("DROP FUNCTION check_event, deposit");
    }
}
