package dev.mainstay.jepsen.torture;

import dev.mainstay.jepsen.cluster.NodeStatus;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// Finds the leader for the progress line in the nodes' newest answers. The followers' answers
/// count too, because a busy leader may serve writes and yet miss a poll. Thread-safe.
final class LeaderReports {

    static final String UNKNOWN = "unknown";

    private final Map<Integer, NodeStatus> answers = new HashMap<>();
    private final Map<Long, String> namesByMember = new HashMap<>();

    /// @param answer empty if the node has not answered its last poll
    synchronized void add(int node, Optional<NodeStatus> answer) {
        answers.remove(node);
        answer.ifPresent(status -> {
            answers.put(node, status);
            namesByMember.put(status.member(), "n" + node);
        });
    }

    /// Returns the leader of the highest term, such as `n1 (term 4)`. Returns `none` only if a
    /// majority of the nodes say so, because a silent majority may have a leader.
    synchronized String leader(int nodes) {
        return answers.values().stream()
                .filter(status -> status.leader() != 0)
                .max(Comparator.comparingLong(NodeStatus::term))
                .map(this::describe)
                .orElse(answers.size() > nodes / 2 ? "none" : UNKNOWN);
    }

    private String describe(NodeStatus status) {
        return "%s (term %d)"
                .formatted(namesByMember.getOrDefault(status.leader(), UNKNOWN), status.term());
    }
}
