package dev.mainstay.server.group;

import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.LogPosition;
import dev.mainstay.server.group.Epoch.Cause;
import dev.mainstay.statemachine.command.Command;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Stores [Epochs] in replicated settings, and derives them for the data, archives and messages of
/// the releases up to 0.4.
///
/// Release 0.4 knows only two extracts of the history: its promotions and its ancestors. So both
/// are written too, and a reader adds what a node of 0.4 has put into them since.
public final class EpochSettings {

    public static final String EPOCHS = "site.epochs";
    private static final String PROMOTIONS = "site.timelines";
    private static final String ANCESTORS = "site.ancestry";
    private static final String ORIGIN = "origin ";

    private EpochSettings() {}

    /// Returns the settings that store a history, by name. An empty text removes a setting.
    public static Map<String, String> of(Epochs epochs) {
        return new TreeMap<>(
                Map.of(
                        EPOCHS,
                        text(epochs),
                        PROMOTIONS,
                        promotionsText(epochs),
                        ANCESTORS,
                        ancestorsText(epochs)));
    }

    /// Returns whether a command shows that its log entry is a promotion, of any release.
    public static boolean isPromotion(Command command) {
        return command instanceof Command.PutSetting put && put.name().equals(PROMOTIONS);
    }

    /// @param settings gives the text of a setting; empty if it does not exist
    static Epochs read(UnaryOperator<String> settings) {
        var epochs = parse(settings.apply(EPOCHS));
        var ancestors = settings.apply(ANCESTORS);
        if (!ancestorsText(epochs).equals(ancestors)) {
            // Release 0.4 has restored or recovered the state, which begins a database.
            epochs = parseAncestors(ancestors);
        }
        return addPromotions(epochs, settings.apply(PROMOTIONS));
    }

    /// Returns the value of [#EPOCHS].
    public static String text(Epochs epochs) {
        var lines = new ArrayList<>(List.of(words(epochs.database(), epochs.storedClaim())));
        for (var epoch : epochs.all()) {
            lines.add(words(forkText(epoch), epoch.number(), epoch.cause(), epoch.holder()));
        }
        return String.join("\n", lines);
    }

    private static Epochs parse(String text) {
        if (text.isEmpty()) {
            return Epochs.NONE;
        }
        var lines = text.lines().toList();
        var head = lines.getFirst().split(" ", -1);
        return new Epochs(
                Long.parseLong(head[0]),
                0,
                Long.parseLong(head[1]),
                lines.stream().skip(1).map(EpochSettings::parseEpoch).toList());
    }

    private static String forkText(Epoch epoch) {
        return words(
                epoch.id(),
                epoch.fork().term(),
                epoch.fork().index().value(),
                epoch.fence(),
                epoch.rank());
    }

    private static Epoch parseEpoch(String line) {
        var words = line.split(" ", -1);
        return new Epoch(
                Long.parseLong(words[5]),
                Cause.valueOf(words[6]),
                Long.parseLong(words[7]),
                Long.parseLong(words[0]),
                Long.parseLong(words[4]),
                new LogPosition(Long.parseLong(words[1]), new LogIndex(Long.parseLong(words[2]))),
                Long.parseLong(words[3]));
    }

    /// Returns the origin and the promotions, which are all that a standby needs to follow a log.
    public static String promotionsText(Epochs epochs) {
        return (epochs.origin() == 0 ? "" : ORIGIN + epochs.origin() + "\n")
                + epochs.promotions().stream()
                        .map(EpochSettings::forkText)
                        .collect(Collectors.joining("\n"));
    }

    /// Derives a history from a [#promotionsText].
    public static Epochs parsePromotions(String text) {
        return addPromotions(Epochs.NONE, text);
    }

    private static Epochs addPromotions(Epochs known, String text) {
        var lines = new ArrayList<>(text.lines().toList());
        long origin =
                text.startsWith(ORIGIN)
                        ? Long.parseLong(lines.removeFirst().substring(ORIGIN.length()))
                        : 0;
        var epochs = new Epochs(known.database(), origin, known.storedClaim(), known.all());
        for (var line : lines.subList(known.promotions().size(), lines.size())) {
            epochs = epochs.then(parseEpoch(words(line, epochs.number() + 1, Cause.PROMOTION, 0)));
        }
        return epochs;
    }

    private static String ancestorsText(Epochs epochs) {
        var restores = epochs.restores();
        return restores.isEmpty()
                ? ""
                : words(
                        epochs.restoreRank(),
                        restores.getLast().cause().replacesCluster(),
                        words(epochs.ancestors().toArray()));
    }

    /// Gives each restore the number 1, and the rank and the cause of the last, since no others are
    /// stored.
    private static Epochs parseAncestors(String text) {
        var words = text.split(" ", -1);
        var restores = new ArrayList<Epoch>();
        for (int i = 2; i < words.length; i++) {
            var cause = Boolean.parseBoolean(words[1]) ? Cause.RECOVERY : Cause.RESTORE;
            restores.add(
                    new Epoch(
                            1,
                            cause,
                            0,
                            Long.parseLong(words[i]),
                            Long.parseLong(words[0]),
                            LogPosition.NONE,
                            0));
        }
        return new Epochs(0, 0, 0, restores);
    }

    private static String words(Object... values) {
        return Stream.of(values).map(String::valueOf).collect(Collectors.joining(" "));
    }
}
