package dev.mainstay.jepsen.cluster;

import dev.mainstay.client.proto.AdminGrpc;
import dev.mainstay.client.proto.DigestRequest;
import dev.mainstay.client.proto.DigestResponse;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Compares the digests of Mainstay's members at one log index, which proves that they hold the
/// same data.
public final class MemberDigests {

    private static final int DEADLINE_SECONDS = 20;

    private MemberDigests() {}

    /// Waits, with a time limit, until all members report the same index, and returns their
    /// digests. Unequal digests mean that the members have diverged. The cluster should be idle.
    public static List<DigestResponse> atOneIndex(KvCluster cluster, Duration atMost) {
        return atOneIndex(cluster.endpoints(), atMost);
    }

    /// Works like the other overload, for the members at these gRPC addresses.
    public static List<DigestResponse> atOneIndex(List<String> endpoints, Duration atMost) {
        var found = new ArrayList<DigestResponse>();
        Await.until(
                "all members have applied the same index",
                atMost,
                () -> {
                    found.clear();
                    found.addAll(all(endpoints));
                    return found.size() == endpoints.size()
                            && found.stream().mapToLong(DigestResponse::getIndex).distinct().count()
                                    == 1;
                },
                found::toString);
        return List.copyOf(found);
    }

    /// Returns the members whose stored state does not match their digest. The digest is updated
    /// with each entry, so by itself it would not reveal a lost row. This reads each member's whole
    /// state.
    public static List<String> damaged(List<String> endpoints, Duration atMost) {
        var damaged = new ArrayList<String>();
        for (var endpoint : endpoints) {
            Await.until(
                    endpoint + " has read all of its state",
                    atMost,
                    () -> hasRead(endpoint, damaged),
                    damaged::toString);
        }
        return List.copyOf(damaged);
    }

    private static boolean hasRead(String endpoint, List<String> damaged) {
        var channel = Channels.to(endpoint);
        try {
            var _ =
                    AdminGrpc.newBlockingStub(channel)
                            .withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS)
                            .digest(DigestRequest.newBuilder().setRecompute(true).build());
            return true;
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() != Status.Code.DATA_LOSS) {
                return false;
            }
            damaged.add(endpoint + ": " + e.getStatus().getDescription());
            return true;
        } finally {
            channel.shutdownNow();
        }
    }

    /// Returns true if all members respond, even at different indexes.
    public static boolean doAnswer(List<String> endpoints) {
        return all(endpoints).size() == endpoints.size();
    }

    /// Returns true if the digests, taken at one index, are all equal.
    public static boolean areEqual(List<DigestResponse> digests) {
        return digests.stream().distinct().count() == 1;
    }

    private static List<DigestResponse> all(List<String> endpoints) {
        var highest = 0L;
        for (var endpoint : endpoints) {
            highest = Math.max(highest, ask(endpoint, 0).map(DigestResponse::getIndex).orElse(0L));
        }
        var answers = new ArrayList<DigestResponse>();
        for (var endpoint : endpoints) {
            ask(endpoint, highest).ifPresent(answers::add);
        }
        return answers;
    }

    private static Optional<DigestResponse> ask(String endpoint, long atLeast) {
        var channel = Channels.to(endpoint);
        try {
            return Optional.of(
                    AdminGrpc.newBlockingStub(channel)
                            .withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS)
                            .digest(DigestRequest.newBuilder().setAtLeast(atLeast).build()));
        } catch (StatusRuntimeException e) {
            return Optional.empty();
        } finally {
            channel.shutdownNow();
        }
    }
}
