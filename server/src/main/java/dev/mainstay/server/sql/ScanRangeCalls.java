package dev.mainstay.server.sql;

import dev.mainstay.consensus.Member;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.release.Build;
import dev.mainstay.server.sql.remote.LeaderLink;
import dev.mainstay.sql.SqlEngine;
import dev.mainstay.sql.execute.parallel.RangeServer;
import dev.mainstay.sql.service.ScanHelpers;
import dev.mainstay.sql.session.Sessions;
import dev.mainstay.statemachine.mvcc.ByteSink;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries the ranges of parallel scans between members, among the requests about sessions. A
/// request begins with the sender's build, because only the same code is certain to compute the
/// same rows. Any other build takes it for an unknown request about sessions, and answers with the
/// byte 0. Thread-safe.
record ScanRangeCalls(Gateway gateway, LeaderLink link) implements ScanHelpers {

    private static final Logger LOG = LoggerFactory.getLogger(ScanRangeCalls.class);
    private static final byte[] PREFIX =
            ("scan-range/" + Build.FINGERPRINT + "/").getBytes(StandardCharsets.UTF_8);
    private static final byte DECLINED = 0;
    private static final byte COMPUTED = 1;

    /// Returns a handler that computes the ranges of other members, and passes all other requests
    /// to the sessions.
    static UnaryOperator<byte[]> handler(SqlEngine engine, Sessions sessions) {
        var ranges = engine.rangeServer(sessions);
        return request -> {
            if (Arrays.mismatch(request, PREFIX) != PREFIX.length) {
                return sessions.serveRequest(request);
            }
            try {
                var rows = ranges.serve(Arrays.copyOfRange(request, PREFIX.length, request.length));
                if (rows != null) {
                    return new ByteSink(1 + rows.length).int8(COMPUTED).raw(rows).toByteArray();
                }
            } catch (RuntimeException | Error e) {
                LOG.debug("a range of another member's scan is declined", e);
            }
            return new byte[] {DECLINED};
        };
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
            var whole = new ByteSink(PREFIX.length + request.length).raw(PREFIX).raw(request);
            var answer = link.sessions(member, whole.toByteArray(), RangeServer.TIMEOUT_MILLIS);
            return answer.length > 0 && answer[0] == COMPUTED
                    ? Arrays.copyOfRange(answer, 1, answer.length)
                    : null;
        } catch (RuntimeException e) {
            LOG.debug("{} has not computed a range", name, e);
            return null;
        }
    }
}
