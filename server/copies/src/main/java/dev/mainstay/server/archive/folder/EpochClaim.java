package dev.mainstay.server.archive.folder;

import com.google.common.hash.Hashing;
import dev.mainstay.server.group.Epoch;
import dev.mainstay.server.group.Epoch.Cause;
import dev.mainstay.server.group.Epochs;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.regex.Pattern;

/// A file in the archive that says which cluster may write a database from an [Epoch] on.
///
/// @param holder 0 if the file is damaged, so that only its number is known
/// @param cluster the id of the holder's cluster; 0 if that cluster did not exist yet
/// @param node the node that has made the claim, for messages
public record EpochClaim(
        long number, Cause cause, long holder, long rank, long cluster, String node) {

    private static final Pattern TEXT =
            Pattern.compile("((\\w+) (\\S+) (\\S+) (\\S+) (.*)) (\\w+)\n");

    public EpochClaim with(long newNumber, long newRank) {
        return new EpochClaim(newNumber, cause, holder, newRank, cluster, node);
    }

    String text() {
        var fields = cause + " " + holder + " " + rank + " " + cluster + " " + node;
        return fields + " " + checksum(fields) + "\n";
    }

    static EpochClaim parse(long number, String text) {
        var words = TEXT.matcher(text);
        return words.matches() && checksum(words.group(1)).equals(words.group(7))
                ? new EpochClaim(
                        number,
                        Cause.valueOf(words.group(2)),
                        Long.parseLong(words.group(3)),
                        Long.parseLong(words.group(4)),
                        Long.parseLong(words.group(5)),
                        words.group(6))
                : new EpochClaim(number, Cause.RECOVERY, 0, 0, 0, "");
    }

    private static String checksum(String fields) {
        return Hashing.crc32c().hashString(fields, StandardCharsets.UTF_8).toString();
    }

    /// Returns whether the cluster with this history must stop writing, given that this is the
    /// highest claim. A cluster that began its epoch without reaching the archive may find its own
    /// number taken.
    public boolean supersedes(Epochs own) {
        return holder != own.holder()
                && (number > own.number()
                        || (number == own.number() && own.isClaimed() && holder != 0));
    }

    /// Returns how a cluster goes on under the holder. A standby has the id of its primary, so it
    /// cannot follow across a restore or a recovery.
    public String adviceFor(long superseded) {
        if (holder == 0) {
            return "Its claim is damaged: mainstay site status prints the epoch of each cluster";
        }
        return cluster == superseded
                ? "To become its standby: mainstay site follow " + node
                : "To join that cluster or become its standby, empty this cluster's data"
                        + " directories";
    }

    public String describe() {
        return "%s has claimed epoch %d in the archive"
                .formatted(
                        holder == 0
                                ? "an unknown cluster"
                                : "a %s at %s"
                                        .formatted(cause.name().toLowerCase(Locale.ROOT), node),
                        number);
    }
}
