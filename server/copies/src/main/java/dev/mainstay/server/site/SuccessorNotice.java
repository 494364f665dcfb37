package dev.mainstay.server.site;

import com.google.common.hash.Hashing;
import com.google.common.primitives.Longs;
import dev.mainstay.server.group.Epochs;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// What a node of a restored or recovered cluster tells anyone who asks: that its cluster descends
/// from others, and since when.
///
/// A restored cluster has a new certificate authority, so TLS cannot vouch for the notice. It has
/// two kinds of signatures instead. One with the id of each ancestor names the family, and proves
/// nothing, because every client knows the id. One with the [ClusterSecret] proves that the node
/// has the family's data.
///
/// @param member the id of the node that gives the notice
/// @param rank see [Epochs#restoreRank]
/// @param isReplacement whether the operator has said that the cluster replaces its ancestors
/// @param ageMillis a part of the signed text, which only releases up to 0.5 vary and use
record SuccessorNotice(
        String member, long rank, boolean isReplacement, long ageMillis, List<String> signatures) {

    static final long ESTABLISHED = Long.MAX_VALUE;

    /// What a node of a cluster without ancestors says.
    static final SuccessorNotice NONE = new SuccessorNotice("", 0, false, ESTABLISHED, List.of());

    /// What the signatures cover besides the notice.
    ///
    /// @param address the gRPC address of the node that answers. So the notice of a copy that runs
    ///   elsewhere counts at no other address, wherever an outdated name or a relay leads
    /// @param nonce chosen by the node that asks, so that a recorded notice is worthless
    record Question(String address, String nonce) {}

    SuccessorNotice {
        signatures = List.copyOf(signatures);
    }

    /// @param secret empty if the cluster has none
    static SuccessorNotice of(Epochs epochs, String secret, String member, Question question) {
        if (epochs.restores().isEmpty()) {
            return NONE;
        }
        var unsigned =
                new SuccessorNotice(
                        member,
                        epochs.restoreRank(),
                        epochs.restores().getLast().cause().replacesCluster(),
                        ESTABLISHED,
                        List.of());
        var signatures = new ArrayList<String>();
        epochs.ancestors().forEach(id -> signatures.add(unsigned.sign(id.toString(), question)));
        if (!secret.isEmpty()) {
            signatures.add(unsigned.sign(secret, question));
        }
        return new SuccessorNotice(
                member, unsigned.rank, unsigned.isReplacement, ESTABLISHED, signatures);
    }

    /// Returns [#NONE] for any text that is no notice.
    static SuccessorNotice parse(String text) {
        var words = text.split(" ", -1);
        var rank = words.length > 4 ? Longs.tryParse(words[1]) : null;
        var age = words.length > 4 ? Longs.tryParse(words[3]) : null;
        return rank == null || age == null
                ? NONE
                : new SuccessorNotice(
                        words[0],
                        rank,
                        Boolean.parseBoolean(words[2]),
                        age,
                        Arrays.stream(words).skip(4).toList());
    }

    String text() {
        return signatures.isEmpty() ? "" : header() + " " + String.join(" ", signatures);
    }

    private String header() {
        return member + " " + rank + " " + isReplacement + " " + ageMillis;
    }

    private String sign(String key, Question question) {
        var signed =
                String.join(
                        " ", header(), question.address.toLowerCase(Locale.ROOT), question.nonce);
        return Hashing.hmacSha256(key.getBytes(StandardCharsets.UTF_8))
                .hashString(signed, StandardCharsets.UTF_8)
                .toString();
    }

    /// Returns whether the node claims to belong to a later cluster of the same family. Of two
    /// clusters, at most one succeeds the other. A shared ancestor is enough, because the backup
    /// may be older than `cluster`.
    boolean succeeds(long cluster, Epochs epochs, Question question) {
        return rank > epochs.restoreRank()
                && Stream.concat(epochs.ancestors().stream(), Stream.of(cluster))
                        .anyMatch(id -> isSignedWith(id.toString(), question));
    }

    /// Returns false for an empty key, which everybody knows.
    boolean isSignedWith(String key, Question question) {
        return !key.isEmpty() && signatures.contains(sign(key, question));
    }
}
