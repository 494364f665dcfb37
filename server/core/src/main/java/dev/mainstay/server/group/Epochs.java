package dev.mainstay.server.group;

import dev.mainstay.server.group.Epoch.Cause;
import dev.mainstay.statemachine.Store;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The history of a state: its database, and each promotion, restore and recovery that has led to
/// the state, oldest first. [EpochSettings] stores it.
///
/// Of two clusters of one database, the one with the higher epoch may write. Raft guarantees that
/// an index and a term name one entry only within one group, so a state goes on only with the
/// entries of a history that [continues][#continues] it.
///
/// @param database see [#databaseId]; 0 if the database began with the state's cluster
/// @param origin 0, or a random number if a restore has begun this history under a given cluster
///   id. The logs of different origins have nothing to do with each other
/// @param storedClaim the number of the last epoch whose claim is known to be in the archive; 0 for
///   none
public record Epochs(long database, long origin, long storedClaim, List<Epoch> all) {

    public static final Epochs NONE = new Epochs(0, 0, 0, List.of());

    public Epochs {
        all = List.copyOf(all);
    }

    public static Epochs of(Store store) {
        try (var view = store.openReadView()) {
            return of(view);
        }
    }

    public static Epochs of(ReadView view) {
        return EpochSettings.read(name -> SettingCache.text(view, name));
    }

    /// Returns the id of the database that `cluster` holds, whose history this is.
    public long databaseId(long cluster) {
        return database != 0 ? database : cluster ^ origin;
    }

    /// Returns the number of the current epoch.
    public long number() {
        return all.isEmpty() ? 1 : all.getLast().number();
    }

    /// Returns whether the current epoch belongs into the archive's claims.
    public boolean isClaimed() {
        return !all.isEmpty() && all.getLast().holder() != 0;
    }

    /// Returns whether the archive is known to have this cluster's claim of the current epoch.
    public boolean holdsClaim() {
        return storedClaim == number();
    }

    public Epochs withClaimStored() {
        return new Epochs(database, origin, number(), all);
    }

    /// Returns the number by which the archive's claims name this history's cluster; never 0.
    public long holder() {
        return isClaimed() ? all.getLast().holder() : timelineId() | 1;
    }

    public Epochs then(Epoch next) {
        assert next.number() > number() : next + " does not follow " + this;
        return new Epochs(
                database,
                origin,
                storedClaim,
                Stream.concat(all.stream(), Stream.of(next)).toList());
    }

    public Epochs withDatabase(long id) {
        return new Epochs(id, origin, storedClaim, all);
    }

    /// Returns this history for a log that no standby of the old one can follow.
    public Epochs withOrigin(long id) {
        return new Epochs(database, id, storedClaim, select(Cause::createsCluster));
    }

    private List<Epoch> select(Predicate<Cause> causes) {
        return all.stream().filter(epoch -> causes.test(epoch.cause())).toList();
    }

    /// Returns whether the database began as a declared copy of another.
    public boolean isCopy() {
        var beginnings = select(cause -> cause == Cause.COPY || cause == Cause.RESTORE);
        return !beginnings.isEmpty() && beginnings.getLast().cause() == Cause.COPY;
    }

    /// Returns the restores and recoveries since the last copy, which succeeds no cluster.
    public List<Epoch> restores() {
        return select(Cause::createsCluster).reversed().stream()
                .takeWhile(epoch -> epoch.cause() != Cause.COPY)
                .toList()
                .reversed();
    }

    /// Returns the ids of the clusters from which the [#restores] were made.
    public List<Long> ancestors() {
        return restores().stream().map(Epoch::id).distinct().toList();
    }

    /// Returns the rank of the last of the [#restores]; 0 for none.
    public long restoreRank() {
        return restores().isEmpty() ? 0 : restores().getLast().rank();
    }

    public List<Epoch> promotions() {
        return select(Cause.PROMOTION::equals);
    }

    private List<Long> timelineIds() {
        return promotions().stream().map(Epoch::id).toList();
    }

    /// Returns the id of the newest timeline, which is 0 before the first promotion.
    public long timelineId() {
        return promotions().isEmpty() ? 0 : promotions().getLast().id();
    }

    /// Returns the number of the newest timeline as PostgreSQL counts, from 1.
    public int timeline() {
        return promotions().size() + 1;
    }

    public boolean hasTimelineOf(Epochs other) {
        return origin == other.origin && timelineIds().equals(other.timelineIds());
    }

    /// Returns whether this history has had more promotions than `other` since their origin.
    public boolean isNewerThan(Epochs other) {
        return origin == other.origin && timeline() > other.timeline();
    }

    /// Decides between two standbys of one primary that were both promoted without a claim. The
    /// promotion with the higher term wins, which is the later one if it could reach the other.
    public boolean outranks(Epochs other) {
        return origin == other.origin
                && timeline() == other.timeline()
                && timeline() > 1
                && Comparator.comparingLong(Epoch::rank)
                                .thenComparingLong(Epoch::id)
                                .compare(promotions().getLast(), other.promotions().getLast())
                        > 0;
    }

    /// Returns the promotion by which this history has left the current timeline of `earlier`; null
    /// if it has not left that timeline, or never was on it.
    public @Nullable Epoch after(Epochs earlier) {
        var shared = earlier.timelineIds();
        return isNewerThan(earlier) && timelineIds().subList(0, shared.size()).equals(shared)
                ? promotions().get(shared.size())
                : null;
    }

    /// Returns whether a state at `index` of the history `other` is a prefix of this history.
    public boolean continues(Epochs other, long index) {
        var next = after(other);
        return index < 0
                || (next == null ? hasTimelineOf(other) : index <= next.fork().index().value());
    }
}
