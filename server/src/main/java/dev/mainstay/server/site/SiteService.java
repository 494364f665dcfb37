package dev.mainstay.server.site;

import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.consensus.LogOperationException.Kind;
import dev.mainstay.server.admin.TextCalls;
import dev.mainstay.server.gateway.FormatGate;
import dev.mainstay.server.gateway.GroupGateway;
import dev.mainstay.sql.txn.Feature;
import io.grpc.ServerServiceDefinition;
import java.util.List;
import java.util.Map;

/// The operators' calls about cascading replicas and sites.
public final class SiteService {

    private final GroupGateway gateway;

    public SiteService(GroupGateway gateway) {
        this.gateway = gateway;
    }

    public ServerServiceDefinition definition() {
        return TextCalls.SITES.definition(Map.of("Announce", this::announce), gateway.eventLoop());
    }

    /// Announces a replica, and returns its number.
    private Map<String, String> announce(Map<String, String> request)
            throws LogOperationException, InterruptedException {
        var urls = List.of("http://" + request.getOrDefault("address", ""));
        var upstream = request.getOrDefault("upstream", "");
        if (!upstream.isEmpty() && !new FormatGate(gateway).allows(Feature.PULLED_ENTRIES)) {
            throw new LogOperationException(
                    Kind.FAILED, String.valueOf(Feature.PULLED_ENTRIES.unavailable().getMessage()));
        }
        var members = gateway.members();
        var announced =
                upstream.isEmpty()
                        ? members.announce(urls, true)
                        : members.announceCascading(urls, upstream);
        return Map.of("number", Long.toString(announced.number()));
    }
}
