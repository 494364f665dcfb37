package dev.mainstay.server.follow;

import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.Membership;
import dev.mainstay.server.group.Epochs;
import dev.mainstay.statemachine.mvcc.Position;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;

/// Lets a fake node answer each [Probe] as a Raft member without data.
public final class MemberProbes {

    private MemberProbes() {}

    public static ServerServiceDefinition service(long cluster, MemberId self) {
        var state = new SourceState(self, true, 1, self, Membership.NONE, Epochs.NONE);
        var probe =
                new Probe(
                        cluster,
                        state,
                        new Position(0, 1, 1, 0, 0),
                        PrimaryPosition.UNKNOWN,
                        true,
                        false,
                        false,
                        true,
                        0,
                        null,
                        Membership.NONE,
                        "",
                        cluster,
                        1,
                        false);
        return ServerServiceDefinition.builder(FollowProtocol.SERVICE)
                .addMethod(
                        FollowProtocol.PROBE,
                        ServerCalls.asyncUnaryCall((_, answer) -> {
                            answer.onNext(probe.encode());
                            answer.onCompleted();
                        }))
                .build();
    }
}
