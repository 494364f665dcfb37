package dev.mainstay.server.node;

import dev.mainstay.consensus.CannotStartException;
import dev.mainstay.consensus.Identity;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.ratis.RaftFiles;
import dev.mainstay.server.backup.StateImage;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.follow.FollowFile;
import dev.mainstay.server.gateway.CascadingReplicas;
import dev.mainstay.server.gateway.FormatGate;
import dev.mainstay.server.gateway.StandbyAddresses;
import dev.mainstay.server.group.StoreDirectory;
import dev.mainstay.server.peer.NeighbourCheck;
import dev.mainstay.server.security.Tls;
import dev.mainstay.statemachine.Feature;
import dev.mainstay.statemachine.Store;
import dev.mainstay.statemachine.storage.StorageFailure;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.slf4j.LoggerFactory;

/// Keeps a node whose data have an old format from running beside nodes of old releases. The check
/// only reads the data directory, so the old build can start there again after a refusal.
public record UpgradeCheck(NodeConfig config, Identity identity) {

    /// Call this before anything opens the state or the log.
    public void beforeStart() throws IOException, CannotStartException {
        if (identity.isNew() || StoreDirectory.diskId(config.directory()).isEmpty()) {
            return;
        }
        var state = StoreDirectory.read(config.directory()).current();
        try {
            // A killed node may have the format only in its log.
            if (FormatGate.isSupported(StateImage.setting(state, FormatGate.GROUP))
                    || isSupportedFormatLogged()) {
                return;
            }
            try (var store = StateImage.openReadOnly(state)) {
                askNeighbours(store);
            }
        } catch (StorageFailure e) {
            LoggerFactory.getLogger(UpgradeCheck.class).debug("the start deals with the state", e);
        } catch (CannotStartException e) {
            throw new CannotStartException(e.getMessage() + ". The data here are unchanged", e);
        }
    }

    /// Fails if an old node has started after this node, and before the format was raised.
    void whileRunning(Store store) throws IOException {
        try {
            if (FormatGate.inUse(store) < FormatGate.OLDEST_FORMAT) {
                askNeighbours(store);
            }
        } catch (CannotStartException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /// Searches the files as bytes, because the readers of the log would repair a torn end.
    private boolean isSupportedFormatLogged() throws IOException {
        var texts =
                IntStream.rangeClosed(FormatGate.OLDEST_FORMAT, Feature.NEWEST_FORMAT)
                        .mapToObj(FormatGate::text)
                        .toList();
        try (var files = Files.list(identity.entryDirectory())) {
            for (var file : files.filter(Files::isRegularFile).sorted().toList()) {
                if (texts.stream()
                        .anyMatch(Files.readString(file, StandardCharsets.ISO_8859_1)::contains)) {
                    return true;
                }
            }
        }
        return false;
    }

    private void askNeighbours(Store store) throws IOException, CannotStartException {
        long group = identity.group();
        var members = new ArrayList<>(RaftFiles.members(identity));
        members.addAll(new CascadingReplicas(group, () -> store).registered().members());
        var addresses = new TreeSet<>(new StandbyAddresses(group).in(store));
        var file = FollowFile.open(config.directory());
        if (file != null) {
            var following = file.get();
            members.addAll(following.primary().members());
            members.addAll(following.site().members());
            if (!following.followsArchive()) {
                addresses.addAll(following.sources());
            }
        }
        members.removeIf(member -> member.id().equals(identity.member()));
        members.stream().map(Member::grpcAddress).forEach(addresses::add);
        NeighbourCheck.require(credentials(config.security()), group, addresses);
    }

    private static ChannelCredentials credentials(NodeConfig.Security security) throws IOException {
        var certificate = security.certificate();
        var key = security.key();
        return security.areMembersEncrypted() && certificate != null && key != null
                ? Tls.open(new Tls.Pems(certificate, key, security.memberAuthority()))
                        .channelCredentials()
                : InsecureChannelCredentials.create();
    }
}
