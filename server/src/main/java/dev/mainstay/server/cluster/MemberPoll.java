package dev.mainstay.server.cluster;

import dev.mainstay.consensus.Member;
import dev.mainstay.sql.service.MemberRequest;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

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
            List<Member> members, Transport transport, MemberRequest request, Duration timeout)
            throws InterruptedException {
        var open = new HashMap<String, Future<byte[]>>();
        for (var member : members) {
            var answer = new FutureTask<>(() -> transport.ask(member, request));
            Thread.ofVirtual().name("sql-members").start(answer);
            open.put(member.id().name(), answer);
        }
        var end = Deadline.in(timeout);
        var answers = new TreeMap<String, byte[]>();
        for (var asked : open.entrySet()) {
            answers.put(asked.getKey(), await(asked.getValue(), end));
        }
        return answers;
    }

    private static byte[] await(Future<byte[]> answer, Deadline end) throws InterruptedException {
        try {
            return answer.get(end.remainingNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException _) {
            return NO_ANSWER;
        }
    }
}
