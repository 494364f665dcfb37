package dev.mainstay.consensus.ratis;

import java.util.Collection;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;

/// Lets one sync store the entries of all requests that a [Pipeline] has queued on a connection.
/// Otherwise a disk that turns slow would need a sync for each.
///
/// The first request takes the entries of the others along, but acknowledges only its own. The
/// others are then handled as usual, and find their entries stored. So the leader and the read
/// leases get the same responses as without this class.
final class QueuedAppends {
    private QueuedAppends() {}

    /// Returns `first` with the entries of the requests that continue it in the same term.
    static AppendEntriesRequestProto extend(
            AppendEntriesRequestProto first, Collection<MessageLite> queued) {
        if (first.getEntriesCount() == 0 || queued.isEmpty()) {
            return first;
        }
        var extended = first.toBuilder();
        for (var request : queued) {
            var last = extended.getEntries(extended.getEntriesCount() - 1);
            if (!(request instanceof AppendEntriesRequestProto next)
                    || next.getLeaderTerm() != first.getLeaderTerm()
                    || next.getPreviousLog().getIndex() != last.getIndex()
                    || next.getEntriesList().stream()
                            .anyMatch(LogEntryProto::hasConfigurationEntry)) {
                break;
            }
            extended.addAllEntries(next.getEntriesList());
        }
        // Ratis would refuse the later requests if their entries were committed.
        return extended.setLeaderCommit(Math.min(first.getLeaderCommit(), lastIndex(first)))
                .build();
    }

    /// Returns the response to `first`, given the response to its extended form.
    static AppendEntriesReplyProto limit(
            AppendEntriesReplyProto reply, AppendEntriesRequestProto first) {
        return first.getEntriesCount() == 0 || reply.getMatchIndex() <= lastIndex(first)
                ? reply
                : reply.toBuilder()
                        .setMatchIndex(lastIndex(first))
                        .setNextIndex(lastIndex(first) + 1)
                        .build();
    }

    private static long lastIndex(AppendEntriesRequestProto request) {
        return request.getEntries(request.getEntriesCount() - 1).getIndex();
    }
}
