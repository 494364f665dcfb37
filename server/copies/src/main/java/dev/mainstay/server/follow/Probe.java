package dev.mainstay.server.follow;

import dev.mainstay.consensus.Membership;
import dev.mainstay.consensus.MembershipText;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.Position;
import dev.mainstay.support.Threads;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A node's description of itself, for a node that looks for an upstream or watches another site.
///
/// @param position how far the node has applied the log
/// @param hasEntries whether the node has not purged the entries after the index of the request
/// @param isCopying whether the node is fetching a checkpoint
/// @param isPaused whether the node has stopped pulling, for a promotion
/// @param isSupported whether the cluster's format allows a new standby
/// @param fence the id of the fence in the node's state; 0 for none
/// @param following null on a Raft member
/// @param founders see [Founders]
/// @param announcedUpstream the upstream of the announced member of the request; empty if it will
///   not cascade
/// @param database the id of the node's database; 0 from release 0.4
/// @param epoch the number of the node's current epoch; 0 from release 0.4
/// @param holdsClaim whether the archive is known to have the claim of that epoch
public record Probe(
        long cluster,
        SourceState state,
        Position position,
        PrimaryPosition primary,
        boolean hasEntries,
        boolean isCopying,
        boolean isPaused,
        boolean isSupported,
        long fence,
        @Nullable Following following,
        Membership founders,
        String announcedUpstream,
        long database,
        long epoch,
        boolean holdsClaim) {

    /// Long enough for a new TLS connection to a distant site.
    private static final long TIMEOUT_MILLIS = 2_000;

    private static final long RECONNECT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// @param cluster the cluster that the node must belong to; 0 for any
    /// @param after the last index that the asking node has; -1 if it needs no entries
    /// @param announced the number of an announced member; 0 for none
    public record Request(long cluster, long after, long announced) {
        public static Request of(long cluster) {
            return new Request(cluster, -1, 0);
        }

        static Request read(ByteBuffer in) {
            return new Request(in.getLong(), in.getLong(), in.getLong());
        }
    }

    /// Asks a node, and blocks for its answer.
    ///
    /// @throws IOException whose cause is gRPC's exception, if the call fails
    public static Probe ask(Channel channel, Request request, Duration timeout) throws IOException {
        var message =
                new ByteSink(24)
                        .int64(request.cluster)
                        .int64(request.after)
                        .int64(request.announced);
        var options =
                CallOptions.DEFAULT.withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
        try {
            var answer =
                    ClientCalls.blockingUnaryCall(
                            channel, FollowProtocol.PROBE, options, message.toByteArray());
            return FollowProtocol.decode(answer, Probe::read);
        } catch (StatusRuntimeException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /// Asks a node in the background. The result is empty if the node does not answer in time.
    public static CompletableFuture<Optional<Probe>> start(Channel channel, Request request) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return Optional.of(
                                ask(channel, request, Duration.ofMillis(TIMEOUT_MILLIS)));
                    } catch (IOException _) {
                        return Optional.empty();
                    }
                },
                Threads.virtual("probe"));
    }

    /// Asks the nodes at these addresses in parallel, and returns the answers by address.
    public static Map<String, Probe> askAll(
            Collection<String> addresses, Function<String, Channel> channels, long cluster) {
        var open = new LinkedHashMap<String, CompletableFuture<Optional<Probe>>>();
        addresses.forEach(
                address -> open.put(address, start(channels.apply(address), Request.of(cluster))));
        var answers = new LinkedHashMap<String, Probe>();
        open.forEach(
                (address, answer) -> answer.join().ifPresent(probe -> answers.put(address, probe)));
        return answers;
    }

    /// Like [#askAll], but asks the silent nodes again after a moment. A connection to a node that
    /// has just come back fails at once, until it is opened anew.
    public static Map<String, Probe> askAllTwice(
            Collection<String> addresses, Function<String, Channel> channels, long cluster) {
        var answers = askAll(addresses, channels, cluster);
        var silent = addresses.stream().filter(address -> !answers.containsKey(address)).toList();
        if (!silent.isEmpty()) {
            LockSupport.parkNanos(RECONNECT_NANOS);
            answers.putAll(askAll(silent, channels, cluster));
        }
        return answers;
    }

    public boolean isStandby() {
        return following != null && following.isStandby();
    }

    byte[] encode() {
        var out = new ByteSink(512).int64(cluster);
        state.writeTo(out);
        out.int64(position.index()).int64(position.term()).int64(position.revision());
        out.int64(position.lsn()).int64(position.micros());
        primary.writeTo(out);
        for (boolean flag : new boolean[] {hasEntries, isCopying, isPaused, isSupported}) {
            FollowProtocol.putFlag(out, flag);
        }
        out.int64(fence);
        FollowProtocol.putText(out, following == null ? "" : following.text());
        FollowProtocol.putText(out, MembershipText.format(founders));
        FollowProtocol.putText(out, announcedUpstream);
        out.int64(database).int64(epoch);
        FollowProtocol.putFlag(out, holdsClaim);
        return out.toByteArray();
    }

    private static Probe read(ByteBuffer in) {
        return new Probe(
                in.getLong(),
                SourceState.read(in),
                new Position(in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong()),
                PrimaryPosition.read(in),
                FollowProtocol.flag(in),
                FollowProtocol.flag(in),
                FollowProtocol.flag(in),
                FollowProtocol.flag(in),
                in.getLong(),
                following(FollowProtocol.text(in)),
                MembershipText.parse(FollowProtocol.text(in)),
                FollowProtocol.text(in),
                in.hasRemaining() ? in.getLong() : 0,
                in.hasRemaining() ? in.getLong() : 0,
                in.hasRemaining() && FollowProtocol.flag(in));
    }

    private static @Nullable Following following(String text) {
        return text.isEmpty() ? null : Following.parse(text);
    }
}
