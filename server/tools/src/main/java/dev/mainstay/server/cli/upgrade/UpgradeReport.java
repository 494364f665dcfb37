package dev.mainstay.server.cli.upgrade;

import dev.mainstay.server.cli.terminal.Terminal;
import dev.mainstay.server.cli.upgrade.UpgradeItem.Condition;
import dev.mainstay.server.cli.upgrade.UpgradeItem.Section;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/// The items of an upgrade, with what their queries have found. An item is left out only if its
/// query has succeeded everywhere and has found nothing.
final class UpgradeReport {

    /// `template0` is closed in every cluster, and has no objects of users.
    private static final String DATABASES =
            "SELECT datname FROM pg_database WHERE datallowconn OR datname <> 'template0'";

    /// The characters by which a name could begin a line or control the terminal.
    private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");

    private final List<UpgradeItem> items;
    private final Map<UpgradeItem, List<String>> findings = new HashMap<>();
    private final Set<UpgradeItem> failed = new HashSet<>();
    private boolean isChecked;

    UpgradeReport(List<UpgradeItem> items) {
        this.items = new ArrayList<>(items);
    }

    /// Runs the queries, and removes the items that do not apply.
    void check(CheckedCluster cluster, Connection first) {
        with(Condition.CLUSTER).forEach(item -> evaluate(item, first, "the cluster"));
        try {
            CheckedCluster.column(first, DATABASES).forEach(name -> checkDatabase(cluster, name));
        } catch (SQLException e) {
            with(Condition.DATABASE).forEach(item -> fail(item, "the databases", e));
        }
        items.removeIf(item -> !item.query().isEmpty() && !findings.containsKey(item));
        items.sort(Comparator.comparing(item -> item.condition() == Condition.MANUAL));
        isChecked = true;
    }

    private void checkDatabase(CheckedCluster cluster, String name) {
        var place = "database " + name;
        try (var session = cluster.connect(name)) {
            with(Condition.DATABASE).forEach(item -> evaluate(item, session, place));
        } catch (SQLException e) {
            with(Condition.DATABASE).forEach(item -> fail(item, place, e));
        }
    }

    private List<UpgradeItem> with(Condition condition) {
        return items.stream().filter(item -> item.condition() == condition).toList();
    }

    private void evaluate(UpgradeItem item, Connection session, String place) {
        try {
            for (var object : CheckedCluster.column(session, item.query())) {
                add(item, "in " + place + ": " + object);
            }
        } catch (SQLException e) {
            fail(item, place, e);
        }
    }

    private void fail(UpgradeItem item, String place, SQLException e) {
        failed.add(item);
        add(item, "cannot check " + place + ": " + reason(e));
    }

    static String reason(SQLException e) {
        return String.valueOf(e.getMessage()).replaceAll("\n *", "; ");
    }

    private void add(UpgradeItem item, String finding) {
        var visible =
                CONTROL.matcher(finding)
                        .replaceAll(found -> "<U+%04X>".formatted(found.group().codePointAt(0)));
        findings.computeIfAbsent(item, _ -> new ArrayList<>()).add(visible);
    }

    boolean hasFailures() {
        return !failed.isEmpty();
    }

    void print() {
        for (var section : Section.values()) {
            Terminal.print("\n" + section.heading + "\n" + "=".repeat(section.heading.length()));
            items.stream().filter(item -> item.section() == section).forEach(this::print);
        }
    }

    private void print(UpgradeItem item) {
        Terminal.print("\n- " + mark(item) + String.join("\n  ", item.text()));
        findings.getOrDefault(item, List.of()).forEach(line -> Terminal.print("    " + line));
    }

    private String mark(UpgradeItem item) {
        if (failed.contains(item)) {
            return "[check failed] ";
        }
        return isChecked && item.condition() == Condition.MANUAL ? "[check yourself] " : "";
    }
}
