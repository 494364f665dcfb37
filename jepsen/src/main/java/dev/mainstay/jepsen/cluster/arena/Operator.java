package dev.mainstay.jepsen.cluster.arena;

import com.google.protobuf.ByteString;
import dev.mainstay.client.proto.AdminGrpc;
import dev.mainstay.client.proto.ChangeMembersRequest;
import dev.mainstay.client.proto.CommitRequest;
import dev.mainstay.client.proto.KVGrpc;
import dev.mainstay.client.proto.MemberStatus;
import dev.mainstay.client.proto.MembersRequest;
import dev.mainstay.client.proto.PutRequest;
import dev.mainstay.client.proto.RangeRequest;
import dev.mainstay.client.proto.ReadRequest;
import dev.mainstay.client.proto.RequestOp;
import dev.mainstay.client.proto.StoreGrpc;
import dev.mainstay.client.proto.TransactionId;
import dev.mainstay.client.proto.TransferRequest;
import dev.mainstay.client.proto.TxnRequest;
import dev.mainstay.jepsen.cluster.Channels;
import dev.mainstay.jepsen.cluster.NodeSql;
import dev.mainstay.jepsen.cluster.NodeStatus;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Sends operator calls to nodes, each over a new connection. Blocks its caller.
public final class Operator {

    private static final Duration ANSWER = Duration.ofSeconds(2);
    private static final Duration TRANSFER = Duration.ofSeconds(3);
    private static final Duration CHANGE = Duration.ofSeconds(10);
    private static final ByteString KEY = ByteString.copyFromUtf8("arena");
    private static final RangeRequest READ = RangeRequest.newBuilder().setKey(KEY).build();
    private static final PutRequest WRITE = PutRequest.newBuilder().setKey(KEY).build();

    private Operator() {}

    /// Fetches all nodes' statuses in parallel, and returns them in endpoint order.
    static List<Optional<NodeStatus>> standings(List<String> endpoints) {
        return each(endpoints, NodeStatus::of);
    }

    /// Returns, for each node, whether it serves a strict read and a write.
    ///
    /// @param replicas the endpoints that refuse etcd's API, as etcd's learners do
    public static List<Boolean> serve(List<String> endpoints, List<String> replicas) {
        return each(endpoints, node -> replicas.contains(node) ? servesSdk(node) : serves(node));
    }

    private static boolean servesSdk(String endpoint) {
        return ask(
                        endpoint,
                        channel -> {
                            var store =
                                    StoreGrpc.newBlockingStub(channel)
                                            .withDeadlineAfter(
                                                    2 * ANSWER.toMillis(), TimeUnit.MILLISECONDS);
                            var seen = store.read(ReadRequest.newBuilder().setRange(READ).build());
                            var random = ThreadLocalRandom.current();
                            var id =
                                    TransactionId.newBuilder()
                                            .setHigh(random.nextLong())
                                            .setLow(random.nextLong());
                            var put = RequestOp.newBuilder().setRequestPut(WRITE);
                            return store.commit(
                                    CommitRequest.newBuilder()
                                            .setId(id)
                                            .setSince(seen.getRange().getHeader().getRevision())
                                            .setTxn(TxnRequest.newBuilder().addSuccess(put))
                                            .build());
                        })
                .isPresent();
    }

    private static boolean serves(String endpoint) {
        return ask(endpoint, channel -> kv(channel).range(READ)).isPresent()
                && ask(endpoint, channel -> kv(channel).put(WRITE)).isPresent();
    }

    private static KVGrpc.KVBlockingStub kv(ManagedChannel channel) {
        return KVGrpc.newBlockingStub(channel)
                .withDeadlineAfter(ANSWER.toMillis(), TimeUnit.MILLISECONDS);
    }

    /// Returns the full members that the node knows; empty if it does not respond.
    public static List<MemberStatus> members(String endpoint) {
        return ask(
                        endpoint,
                        channel ->
                                admin(channel, ANSWER).members(MembersRequest.getDefaultInstance()))
                .map(answer ->
                        answer.getMembersList().stream().filter(m -> !m.getPending()).toList())
                .orElse(List.of());
    }

    /// Announces a cascading replica, and returns true on success. A node that joins without an
    /// announcement becomes a voter.
    static boolean announce(String endpoint, String raftAddress, String upstream) {
        var call =
                "select ha.add_member('%s', 'replica', upstream => '%s') is null"
                        .formatted(raftAddress, upstream);
        return isAnnounced(endpoint, raftAddress) || NodeSql.value(endpoint, call).isPresent();
    }

    /// Finds an announcement whose call had an unknown outcome.
    private static boolean isAnnounced(String endpoint, String raftAddress) {
        return ask(
                        endpoint,
                        channel ->
                                admin(channel, ANSWER).members(MembersRequest.getDefaultInstance()))
                .stream()
                .flatMap(answer -> answer.getMembersList().stream())
                .anyMatch(member ->
                        member.getPending() && member.getRaftAddress().endsWith(raftAddress));
    }

    /// Transfers leadership to the named member, and returns true on success.
    public static boolean transfer(String endpoint, String name) {
        var request =
                TransferRequest.newBuilder()
                        .setTarget(name)
                        .setTimeoutMillis(TRANSFER.toMillis())
                        .build();
        return ask(endpoint, c -> admin(c, TRANSFER.plusSeconds(3)).transfer(request)).isPresent();
    }

    /// Removes the member. Returns true if it was removed or was already gone.
    public static boolean remove(String endpoint, MemberStatus member) {
        var id = member.getName() + "." + HexFormat.of().toHexDigits(member.getId());
        var request =
                ChangeMembersRequest.newBuilder()
                        .setRemove(id)
                        .setTimeoutMillis(CHANGE.toMillis())
                        .build();
        var channel = Channels.to(endpoint);
        try {
            var _ = admin(channel, CHANGE.plusSeconds(3)).changeMembers(request);
            return true;
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode() == Status.Code.NOT_FOUND;
        } finally {
            channel.shutdownNow();
        }
    }

    private static AdminGrpc.AdminBlockingStub admin(ManagedChannel channel, Duration atMost) {
        return AdminGrpc.newBlockingStub(channel)
                .withDeadlineAfter(atMost.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static <T> Optional<T> ask(String endpoint, Function<ManagedChannel, T> question) {
        var channel = Channels.to(endpoint);
        try {
            return Optional.of(question.apply(channel));
        } catch (StatusRuntimeException e) {
            return Optional.empty();
        } finally {
            channel.shutdownNow();
        }
    }

    private static <T> List<T> each(List<String> endpoints, Function<String, T> question) {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var asked = new ArrayList<Future<T>>();
            for (var endpoint : endpoints) {
                asked.add(threads.submit(() -> question.apply(endpoint)));
            }
            var answers = new ArrayList<T>();
            for (var answer : asked) {
                answers.add(answer.get());
            }
            return answers;
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while asking", e);
        }
    }
}
