package dev.mainstay.statemachine.mvcc;

import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.OptionalLong;

/// The positions at which a restore or an unplanned promotion has continued this state, and may
/// have dropped later commits. The LSNs of those commits are used again, so a consumer of a slot
/// that has read beyond a fork must not go on.
///
/// Each fork is a replicated setting. Its name ends in the LSN, and its value is the revision.
public final class Forks {

    private static final String PREFIX = "fork.";

    private Forks() {}

    /// Returns whether a fork of this state must be recorded, which only slots need.
    public static boolean areNeeded(ReadView view) {
        var to = Objects.requireNonNull(Keyspace.SLOTS.to());
        try (var slots = view.records(Keyspace.SLOTS.from().bytes(), to.bytes(), false)) {
            return slots.next();
        }
    }

    public static String setting(Position fork) {
        return PREFIX + fork.lsn();
    }

    public static byte[] value(Position fork) {
        return Long.toString(fork.revision()).getBytes(StandardCharsets.UTF_8);
    }

    /// Returns the LSN from which this history has gone on after its last fork; 0 without a fork.
    public static long lastEnd(ReadView view) {
        return view.settings(PREFIX).stream()
                .mapToLong(fork -> Long.parseLong(fork.name().substring(PREFIX.length())) + 1)
                .max()
                .orElse(0);
    }

    /// Returns the LSN of the first fork that came after the commit of `revision`.
    public static OptionalLong firstAfter(ReadView view, long revision) {
        return view.settings(PREFIX).stream()
                .filter(fork ->
                        Long.parseLong(new String(fork.value(), StandardCharsets.UTF_8))
                                >= revision)
                .mapToLong(fork -> Long.parseLong(fork.name().substring(PREFIX.length())))
                .min();
    }
}
