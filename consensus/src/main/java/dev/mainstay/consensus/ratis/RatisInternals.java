package dev.mainstay.consensus.ratis;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;

/// All reflection into Ratis. The members are resolved together, so a Ratis that lacks one fails
/// the node's start, and not an election or a change of members months later.
final class RatisInternals {

    private static final String PACKAGE = "org.apache.ratis.server.";
    private static final String DIVISION = "impl.RaftServerImpl";

    static final Call CHANGE_TO_CANDIDATE = method(DIVISION, "changeToCandidate", boolean.class);
    static final Call SET_FIRST_ELECTION = method(DIVISION, "setFirstElection", Object.class);
    static final Call START_AS_PEER = method(DIVISION, "startAsPeer", RaftPeerRole.class);
    static final Call SET_ROLE = method(DIVISION, "setRole", RaftPeerRole.class, Object.class);
    static final Call CATCH_UP = method("impl.FollowerInfoImpl", "catchUp");
    static final Variable EXECUTOR = field(DIVISION, "serverExecutor", "ExecutorService");
    static final Variable PROPERTIES = field(DIVISION, "divisionProperties", "DivisionProperties");
    static final Variable FOLLOWERS =
            field("impl.LeaderStateImpl", "followerInfoMap", "FollowerInfoMap");
    static final Variable FOLLOWERS_BY_ID =
            field("impl.LeaderStateImpl$FollowerInfoMap", "map", "Map");
    static final Variable CACHE_EVICTION =
            field("raftlog.segmented.SegmentedRaftLog", "cacheEviction", "AwaitToRun");

    record Call(Method method) {
        void invoke(Object target, Object... arguments) {
            try {
                method.invoke(target, arguments);
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("Ratis has failed in " + method.getName(), e);
            }
        }
    }

    record Variable(Field field) {
        Object get(Object target) {
            try {
                return field.get(target);
            } catch (IllegalAccessException e) {
                throw new IllegalStateException(e);
            }
        }

        void set(Object target, Object value) {
            try {
                field.set(target, value);
            } catch (IllegalAccessException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    private RatisInternals() {}

    /// Initializes this class, which throws a [LinkageError] that names a missing member.
    static void resolve() {}

    private static Call method(String owner, String name, Class<?>... parameters) {
        try {
            var method = Class.forName(PACKAGE + owner).getDeclaredMethod(name, parameters);
            method.setAccessible(true);
            return new Call(method);
        } catch (ReflectiveOperationException _) {
            throw missing(owner, name);
        }
    }

    private static Variable field(String owner, String name, String type) {
        try {
            var field = Class.forName(PACKAGE + owner).getDeclaredField(name);
            if (!field.getType().getSimpleName().equals(type)) {
                throw missing(owner, name + " of type " + type);
            }
            field.setAccessible(true);
            return new Variable(field);
        } catch (ReflectiveOperationException _) {
            throw missing(owner, name);
        }
    }

    private static LinkageError missing(String owner, String name) {
        return new LinkageError(
                "this version of Ratis lacks %s.%s, which Mainstay needs"
                        .formatted(owner.substring(owner.lastIndexOf('.') + 1), name));
    }
}
