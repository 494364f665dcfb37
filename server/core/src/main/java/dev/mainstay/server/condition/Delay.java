package dev.mainstay.server.condition;

import dev.mainstay.consensus.MemberId;
import java.util.Locale;

/// The ways in which a member can be slow, with the values from which each matters.
enum Delay {
    /// A sync of 0.1 s counts on the slowest permitted clock too.
    SYNC(80, 500),
    LAG(2_000, 2_000),
    PAUSE(30, 50),
    /// A leader that applies slowly never lags, because its writers wait for it.
    APPLY(20, 100),
    NETWORK(100, 600);

    /// From this value on, health names the member.
    final long noticeable;

    /// From this value on, clients are better off elsewhere.
    final long serious;

    Delay(long noticeable, long serious) {
        this.noticeable = noticeable;
        this.serious = serious;
    }

    /// Returns whether health names the delay although all members have it. A bulk load prolongs
    /// entries and calls everywhere.
    boolean countsOnAllMembers() {
        return this != APPLY && this != NETWORK;
    }

    long of(ConditionReport report) {
        return switch (this) {
            case SYNC -> report.getSyncMillis();
            case LAG -> report.getLagMillis();
            case APPLY -> report.getEntryMillis();
            case NETWORK -> report.getNetworkMillis();
            case PAUSE -> report.getPausedPercent();
        };
    }

    String describe(MemberId member, ConditionReport report) {
        var seconds =
                String.format(Locale.ROOT, of(report) < 50 ? "%.2f s" : "%.1f s", of(report) / 1e3);
        return member.name()
                + switch (this) {
                    case SYNC -> " needs " + seconds + " to sync its disk";
                    case LAG -> " is " + seconds + " behind in applying the log";
                    case APPLY -> " needs " + seconds + " to apply an entry of the log";
                    case NETWORK ->
                            " needs " + seconds + " longer than usual to reach the other members";
                    case PAUSE ->
                            " is paused or gets no processor " + of(report) + " % of the time";
                };
    }
}
