package dev.mainstay.jepsen.rehearsal;

import dev.mainstay.jepsen.cluster.Await;
import dev.mainstay.jepsen.torture.Journals;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Checks the data and their copies when all writing has ended.
final class FinalChecks {

    /// The last migration. A copy that has it has everything.
    static final String END = "end";

    private static final List<String> TABLES =
            List.of(
                    "migration",
                    "tenant",
                    "account",
                    "orders",
                    "shipment",
                    "visit",
                    "job",
                    "edition",
                    "product");
    private static final String CHECK_INDEXES =
            "SELECT count(bt_index_check(indexrelid, heapallindexed => true)) FROM pg_index i"
                    + " JOIN pg_class c ON c.oid = indexrelid"
                    + " WHERE c.relkind = 'i' AND c.relnamespace = 'public'::regnamespace";

    private final Sites sites;
    private final Subscriber subscriber;
    private final Timeline timeline;

    FinalChecks(Sites sites, Subscriber subscriber, Timeline timeline) {
        this.sites = sites;
        this.subscriber = subscriber;
        this.timeline = timeline;
    }

    void checkApplication(Shop shop) throws SQLException {
        var primary = sites.shop();
        timeline.compare(
                "the invariants hold", List.of(), primary.run(Database.script("invariants.sql")));
        timeline.compare(
                "the balances are the acknowledged ones",
                shop.balances(),
                primary.run("SELECT tenant, id, balance FROM account"));
        var tokens = shop.orders().stream().map(order -> order.token().toString()).toList();
        timeline.judge("the shop has taken orders", !tokens.isEmpty(), tokens.size() + " orders");
        timeline.compare(
                "the orders are the acknowledged ones",
                tokens,
                primary.run("SELECT token FROM orders"));
        var events =
                tokens.stream()
                        .flatMap(token -> Stream.of(token + " placed", token + " shipped"))
                        .toList();
        timeline.compare(
                "the outbox has delivered the orders' events", events, shop.deliveredEvents());
        subscriber.awaitMigration(END);
        timeline.compare(
                "the subscriber has each event once",
                events,
                subscriber.shop().run("SELECT event FROM outbox"));
        timeline.compare(
                "no index is invalid",
                List.of(),
                primary.run("SELECT indexrelid::regclass FROM pg_index WHERE NOT indisvalid"));
    }

    /// @param unpacked the package that restores the archive
    void checkCopies(Path unpacked) throws SQLException, IOException {
        var digests = digests(sites.shop());
        timeline.compare("the subscriber equals the primary", digests, digests(subscriber.shop()));
        for (var host : sites.all()) {
            checkNode(host.name(), host, digests);
        }
        var leader = sites.leader(sites.primary());
        var lsn = sites.shop().run("SELECT pg_switch_wal()").getFirst();
        sites.awaitAnswer(
                leader,
                "SELECT max(newest_lsn) >= '%s' FROM ha.recovery_window".formatted(lsn),
                "t");
        var spare = sites.spare();
        spare.install(unpacked);
        spare.addSetting("archive.trial = true");
        spare.command("restore", "--copy", "--archive", Sites.ARCHIVE);
        spare.start();
        sites.awaitMembers(spare, 1);
        checkNode("the restored cluster", spare, digests);
    }

    private void checkNode(String name, Host host, List<String> digests) throws SQLException {
        var copy = host.database(Sites.DATABASE);
        var query = "SELECT count(*) FROM migration WHERE name = '%s'".formatted(END);
        Await.until(
                name + " has the last commit",
                Sites.PATIENCE,
                () -> copy.peek(query).equals("1"),
                () -> copy.peek(query));
        timeline.compare(name + " equals the primary", digests, digests(copy));
        var checked = copy.peek(CHECK_INDEXES);
        timeline.judge(
                "the indexes of %s are sound".formatted(name),
                checked.matches("[1-9]\\d*"),
                checked);
    }

    /// Returns each table's name, rows and checksum. The order of the columns does not count.
    private static List<String> digests(Database database) throws SQLException {
        var digests = new ArrayList<String>();
        for (var table : TABLES) {
            var sum = "sum(('x' || left(md5(to_jsonb(t)::text), 15))::bit(60)::bigint)";
            digests.addAll(
                    database.run(
                            "SELECT '%1$s', count(*), %2$s FROM %1$s t".formatted(table, sum)));
        }
        return digests;
    }

    /// Judges the journals of this version, and the errors that clients got.
    void checkErrors() throws IOException {
        var complaints = new ArrayList<String>();
        for (var host : sites.all()) {
            complaints.addAll(Journals.STRICT.complaints(host.name(), host.journal()));
        }
        timeline.compare("no node logs an error of its own", List.of(), complaints);
        timeline.judgeErrors();
    }
}
