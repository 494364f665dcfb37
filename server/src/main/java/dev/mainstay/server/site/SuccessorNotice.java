package dev.mainstay.server.site;

import com.google.common.hash.Hashing;
import com.google.common.primitives.Longs;
import dev.mainstay.server.group.Ancestry;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/// What a node of a restored or recovered cluster tells anyone who asks: that its cluster descends
/// from others, and since when.
///
/// A restored cluster has a new certificate authority, so TLS cannot vouch for the notice. It is
/// signed with the id of each ancestor instead, which it does not reveal. The signatures cover the
/// node's own gRPC address, so the notice of a copy that runs elsewhere counts at no other address,
/// wherever an outdated name or a relay leads.
///
/// @param member the id of the node that gives the notice
/// @param founded see [Ancestry]
record SuccessorNotice(String member, long founded, boolean isRecovery, List<String> signatures) {

    /// What a node of a cluster without ancestors says.
    static final SuccessorNotice NONE = new SuccessorNotice("", 0, false, List.of());

    SuccessorNotice {
        signatures = List.copyOf(signatures);
    }

    static SuccessorNotice of(Ancestry ancestry, String member, String address) {
        var unsigned =
                new SuccessorNotice(member, ancestry.founded(), ancestry.isRecovery(), List.of());
        return new SuccessorNotice(
                member,
                unsigned.founded,
                unsigned.isRecovery,
                ancestry.clusters().stream().map(id -> unsigned.signature(id, address)).toList());
    }

    /// Returns [#NONE] for any text that is no notice.
    static SuccessorNotice parse(String text) {
        var words = text.split(" ", -1);
        var founded = words.length > 3 ? Longs.tryParse(words[1]) : null;
        return founded == null
                ? NONE
                : new SuccessorNotice(
                        words[0],
                        founded,
                        Boolean.parseBoolean(words[2]),
                        Arrays.stream(words).skip(3).toList());
    }

    String text() {
        return signatures.isEmpty() ? "" : header() + " " + String.join(" ", signatures);
    }

    private String header() {
        return member + " " + founded + " " + isRecovery;
    }

    private String signature(long cluster, String address) {
        return Hashing.hmacSha256(Longs.toByteArray(cluster))
                .hashString(
                        header() + " " + address.toLowerCase(Locale.ROOT), StandardCharsets.UTF_8)
                .toString();
    }

    /// Returns whether the node at `address` belongs to a later cluster of the same family. Of two
    /// clusters, at most one succeeds the other. A shared ancestor is enough, because the backup
    /// may be older than `cluster`.
    boolean succeeds(long cluster, Ancestry ancestry, String address) {
        return founded > ancestry.founded()
                && ancestry.family(cluster).stream()
                        .anyMatch(id -> signatures.contains(signature(id, address)));
    }
}
