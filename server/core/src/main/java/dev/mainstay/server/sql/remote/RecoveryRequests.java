package dev.mainstay.server.sql.remote;

import dev.mainstay.server.sql.remote.LinkProtocol.Op;
import dev.mainstay.sql.txn.lock.PastGrants;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.ByteSource;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.Map;
import java.util.function.Consumer;

/// The requests between a new leader and the other members, and their answers. All travel as
/// [Op#RECOVER].
///
/// A request throws [LostException] if the member does not answer in time.
public final class RecoveryRequests {
    private static final int OLDER_LEASES = 'l';
    private static final int PAST_GRANTS = 'g';
    private static final int LEASE_REPORT = 'r';

    private static final byte NO = 0;
    private static final byte YES = 1;
    private static final byte NO_GRANT = 2;
    private static final byte CONFLICT = 3;

    private final LinkStream stream;
    private final long millis;

    RecoveryRequests(LinkStream stream, long millis) {
        this.stream = stream;
        this.millis = millis;
    }

    /// See [LocalLockOwners#reclaimFrom].
    public boolean reclaim(long term) {
        return ask(out -> out.int64(term)) == YES;
    }

    /// See [LocalLockOwners#hasLeftTermsBefore].
    public boolean hasLeftTermsBefore(long term) {
        return ask(out -> out.int64(term).int8(OLDER_LEASES)) == YES;
    }

    /// Gives the leader of `term` the answer to [#hasLeftTermsBefore] unasked. Does not wait.
    public void reportLeases(String member, long term) {
        stream.sendOneWay(Op.RECOVER, out -> out.int64(term).int8(LEASE_REPORT).text(member));
    }

    /// See [LeaderLocks#pastGrants].
    public PastGrants pastGrants(long term, Map<Key, Integer> locks) {
        for (var piece : LinkProtocol.encodeLocks(locks)) {
            int answer = ask(out -> out.int64(term).int8(PAST_GRANTS).raw(piece));
            if (answer != NO_GRANT) {
                return answer == CONFLICT ? PastGrants.CONFLICTING : PastGrants.UNKNOWN;
            }
        }
        return PastGrants.NONE;
    }

    private int ask(Consumer<ByteSink> request) {
        return stream.call(Op.RECOVER, request, millis).in().int8();
    }

    static byte answer(ByteSource in, RemoteSessionService.Service service) {
        long term = in.int64();
        if (in.remaining() == 0) {
            return service.owners().reclaimFrom(term, service.awaitLeader()) ? YES : NO;
        }
        return switch (in.int8()) {
            case OLDER_LEASES -> service.owners().hasLeftTermsBefore(term) ? YES : NO;
            case PAST_GRANTS -> {
                var _ = service.awaitLeader().test(term + 1);
                yield switch (service.locks().pastGrants(term, LinkProtocol.decodeLocks(in))) {
                    case NONE -> NO_GRANT;
                    case CONFLICTING -> CONFLICT;
                    case UNKNOWN -> NO;
                };
            }
            case LEASE_REPORT -> {
                service.owners().noteLeases(in.text(), term);
                yield YES;
            }
            default -> NO;
        };
    }
}
