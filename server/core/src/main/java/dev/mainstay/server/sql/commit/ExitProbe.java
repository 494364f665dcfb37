package dev.mainstay.server.sql.commit;

import dev.mainstay.consensus.Member;
import dev.mainstay.support.NetworkPartition;
import java.io.IOException;
import java.net.ConnectException;
import java.util.stream.Stream;

/// Finds out whether a member's ports all refuse connections, as when its process has exited. A
/// firewall may look the same, so the answer only rules out a frozen process.
final class ExitProbe {
    private static final int CONNECT_MILLIS = 300;

    private ExitProbe() {}

    static boolean seemsDead(Member member) {
        return Stream.of(member.grpcAddress(), member.raftAddress(), member.sqlAddress())
                .allMatch(ExitProbe::isRefused);
    }

    private static boolean isRefused(String address) {
        try (var socket = NetworkPartition.newSocket()) {
            socket.connect(Member.socketAddress(address), CONNECT_MILLIS);
            return false;
        } catch (ConnectException _) {
            return true;
        } catch (IOException | IllegalArgumentException _) {
            return false;
        }
    }
}
