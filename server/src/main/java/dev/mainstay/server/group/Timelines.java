package dev.mainstay.server.group;

import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.LogPosition;
import dev.mainstay.statemachine.Store;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The promotions in the history of a state, oldest first, like PostgreSQL's timeline history. They
/// are stored in a replicated setting.
///
/// Raft guarantees that an index and a term name one entry only within one group. A promoted
/// standby and its old primary may both go on from the same position, so each promotion starts a
/// timeline with a random id.
///
/// @param origin 0, or a random number if a restore has begun this history under a given cluster
///   id. Histories with different origins have nothing to do with each other
public record Timelines(long origin, List<Timeline> promotions) {

    public static final String SETTING = "site.timelines";
    public static final Timelines NONE = new Timelines(0, List.of());

    private static final String ORIGIN = "origin ";

    /// @param fork the last entry that this timeline shares with the one before
    /// @param fence the id of the fence under which the state was at the fork; 0 for none
    /// @param term the term of the promotion's entry, which follows the fork
    public record Timeline(long id, LogPosition fork, long fence, long term) {}

    public Timelines {
        promotions = List.copyOf(promotions);
    }

    public static Timelines of(Store store) {
        try (var view = store.openReadView()) {
            return of(view);
        }
    }

    public static Timelines of(ReadView view) {
        return parse(SettingCache.text(view, SETTING));
    }

    public static Timelines parse(String text) {
        var promotions = new ArrayList<Timeline>();
        long origin = 0;
        for (var line : text.lines().toList()) {
            if (line.startsWith(ORIGIN)) {
                origin = Long.parseLong(line.substring(ORIGIN.length()));
                continue;
            }
            var numbers = Arrays.stream(line.split(" ", -1)).mapToLong(Long::parseLong).toArray();
            var fork = new LogPosition(numbers[1], new LogIndex(numbers[2]));
            promotions.add(new Timeline(numbers[0], fork, numbers[3], numbers[4]));
        }
        return new Timelines(origin, promotions);
    }

    public String text() {
        return (origin == 0 ? "" : ORIGIN + origin + "\n")
                + promotions.stream()
                        .map(t ->
                                t.id
                                        + " "
                                        + t.fork.term()
                                        + " "
                                        + t.fork.index().value()
                                        + " "
                                        + t.fence
                                        + " "
                                        + t.term)
                        .collect(Collectors.joining("\n"));
    }

    /// Returns the id of the newest timeline, which is 0 before the first promotion.
    public long current() {
        return promotions.isEmpty() ? 0 : promotions.getLast().id;
    }

    /// Returns the number of the newest timeline as PostgreSQL counts, from 1.
    public int number() {
        return promotions.size() + 1;
    }

    /// Returns whether this history has had more promotions than `other` since their origin.
    public boolean isNewerThan(Timelines other) {
        return origin == other.origin && number() > other.number();
    }

    /// Decides between two standbys of one primary that were both promoted. The promotion with the
    /// higher term wins, which is the later one if it could reach the other.
    public boolean outranks(Timelines other) {
        return origin == other.origin
                && number() == other.number()
                && !promotions.isEmpty()
                && Comparator.comparingLong(Timeline::term)
                                .thenComparingLong(Timeline::id)
                                .compare(promotions.getLast(), other.promotions.getLast())
                        > 0;
    }

    public Timelines then(Timeline next) {
        return new Timelines(origin, Stream.concat(promotions.stream(), Stream.of(next)).toList());
    }

    /// Returns the timeline by which this history has left the current one of `earlier`; null if it
    /// has not left it, or never was on it.
    public @Nullable Timeline after(Timelines earlier) {
        int shared = earlier.promotions.size();
        return origin == earlier.origin
                        && shared < promotions.size()
                        && promotions.subList(0, shared).equals(earlier.promotions)
                ? promotions.get(shared)
                : null;
    }

    /// Returns whether a state at `index` of the history `other` is a prefix of this history.
    public boolean continues(Timelines other, long index) {
        var next = after(other);
        return index < 0 || (next == null ? equals(other) : index <= next.fork.index().value());
    }
}
