package dev.mainstay.server.cluster;

import dev.mainstay.consensus.Member;
import dev.mainstay.sql.error.ClusterWait;
import dev.mainstay.sql.error.WaitEvent;
import dev.mainstay.sql.service.MemberRequest;
import dev.mainstay.support.Threads;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/// Sends one request to several members in parallel.
public final class MemberPoll {

    static final byte[] NO_ANSWER = {};

    private MemberPoll() {}

    /// Sends a request to one member and blocks for the response, with a timeout of its own.
    @FunctionalInterface
    public interface Transport {
        byte[] ask(Member member, MemberRequest request);
    }

    /// Returns the responses by member name; empty for a member that does not answer in time.
    static SortedMap<String, byte[]> ask(
            List<Member> members, Transport transport, MemberRequest request, Duration timeout) {
        var open = new HashMap<String, Future<byte[]>>();
        for (var member : members) {
            var answer =
                    CompletableFuture.supplyAsync(
                            () -> transport.ask(member, request), Threads.virtual("sql-members"));
            open.put(member.id().name(), answer);
        }
        var wait = ClusterWait.of(WaitEvent.MEMBER_REPLY, timeout);
        var answers = new TreeMap<String, byte[]>();
        for (var asked : open.entrySet()) {
            var answer = asked.getValue();
            boolean isAnswered = wait.untilDone(answer) && answer.state() == Future.State.SUCCESS;
            answers.put(asked.getKey(), isAnswered ? answer.resultNow() : NO_ANSWER);
        }
        return answers;
    }
}
