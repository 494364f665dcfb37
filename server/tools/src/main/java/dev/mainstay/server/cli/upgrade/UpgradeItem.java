package dev.mainstay.server.cli.upgrade;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/// A step or a changed result of an upgrade.
///
/// The resource `from-RELEASE.txt` has the items for that release and all earlier ones, separated
/// by blank lines. An item is a line `[SECTION CONDITION]`, its text, and, if the condition needs
/// one, a query that is indented by four spaces.
///
/// @param query returns the names of the objects that make the item apply. It may find too many,
///   but must miss none, both on the old releases and after the upgrade
record UpgradeItem(Section section, Condition condition, List<String> text, String query) {

    /// The earlier releases, in the order of their formats. The first has format 1.
    static final List<String> RELEASES = List.of("0.1", "0.2", "0.3", "0.4", "0.5");

    enum Section {
        BEFORE("Before the upgrade"),
        AFTER("After the upgrade"),
        RESULT("Changed results");

        final String heading;

        Section(String heading) {
            this.heading = heading;
        }
    }

    enum Condition {
        /// The item applies to every cluster.
        ALWAYS,
        /// The item depends on the application, the scripts or the hosts, which no query sees.
        MANUAL,
        /// The query runs once.
        CLUSTER,
        /// The query runs in each database.
        DATABASE
    }

    /// Reads the items for an upgrade from one of the [#RELEASES], the oldest first.
    static List<UpgradeItem> since(String release) throws IOException {
        var items = new ArrayList<UpgradeItem>();
        for (var each : RELEASES.subList(RELEASES.indexOf(release), RELEASES.size())) {
            try (var in = UpgradeItem.class.getResourceAsStream("from-" + each + ".txt")) {
                var bytes = Objects.requireNonNull(in, each).readAllBytes();
                for (var block : new String(bytes, StandardCharsets.UTF_8).split("\n\n", -1)) {
                    items.add(parse(block));
                }
            }
        }
        return items;
    }

    private static UpgradeItem parse(String block) {
        var parts = block.split("\n {4}", 2);
        var lines = parts[0].lines().toList();
        var head = lines.getFirst().toUpperCase(Locale.ROOT).split("[\\[ \\]]", -1);
        var condition = Condition.valueOf(head[2]);
        boolean hasQuery = condition == Condition.CLUSTER || condition == Condition.DATABASE;
        assert hasQuery == (parts.length == 2) : block;
        return new UpgradeItem(
                Section.valueOf(head[1]),
                condition,
                lines.subList(1, lines.size()),
                hasQuery ? parts[1] : "");
    }
}
