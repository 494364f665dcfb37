package dev.mainstay.server.sql;

import dev.mainstay.consensus.Member;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.release.Build;
import dev.mainstay.server.sql.remote.LeaderLink;
import dev.mainstay.sql.execute.parallel.RangeServer;
import dev.mainstay.sql.service.MemberRequest.ScanRange;
import dev.mainstay.sql.service.ScanHelpers;
import dev.mainstay.statemachine.mvcc.ByteSink;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries the ranges of parallel scans between members. A request begins with the sender's build,
/// because only the same code is certain to compute the same rows. Any other build declines it.
/// Thread-safe.
record ScanRangeCalls(Gateway gateway, LeaderLink link) implements ScanHelpers {

    private static final Logger LOG = LoggerFactory.getLogger(ScanRangeCalls.class);
    private static final byte[] BUILD = (Build.FINGERPRINT + "/").getBytes(StandardCharsets.UTF_8);
    private static final byte DECLINED = 0;
    private static final byte COMPUTED = 1;

    /// Computes a range for another member, or declines it.
    static byte[] serve(RangeServer ranges, ScanRange request) {
        var payload = request.payload();
        try {
            var rows =
                    Arrays.mismatch(payload, BUILD) == BUILD.length
                            ? ranges.serve(
                                    Arrays.copyOfRange(payload, BUILD.length, payload.length))
                            : null;
            if (rows != null) {
                return new ByteSink(1 + rows.length).int8(COMPUTED).raw(rows).toByteArray();
            }
        } catch (RuntimeException | Error e) {
            LOG.debug("a range of another member's scan is declined", e);
        }
        return new byte[] {DECLINED};
    }

    @Override
    public List<String> members() {
        return others().map(member -> member.id().name()).toList();
    }

    private Stream<Member> others() {
        var self = gateway.status().self();
        return gateway.membership().members().stream().filter(member -> !member.id().equals(self));
    }

    @Override
    public byte @Nullable [] scanRange(String name, byte[] request) {
        try {
            var member =
                    others().filter(one -> one.id().name().equals(name)).findFirst().orElseThrow();
            var whole = new ByteSink(BUILD.length + request.length).raw(BUILD).raw(request);
            var answer =
                    link.sessions(
                            member,
                            new ScanRange(whole.toByteArray()).encode(),
                            RangeServer.TIMEOUT_MILLIS);
            return answer.length > 0 && answer[0] == COMPUTED
                    ? Arrays.copyOfRange(answer, 1, answer.length)
                    : null;
        } catch (RuntimeException e) {
            LOG.debug("{} has not computed a range", name, e);
            return null;
        }
    }
}
