package dev.mainstay.server.gateway;

import dev.mainstay.statemachine.Store;
import java.util.HexFormat;
import java.util.List;

/// The gRPC addresses of the standby clusters that follow a cluster, as replicated settings
/// `standby.<cluster>.<address>`. Their nodes are no members. The primary needs the addresses to
/// learn of a promotion, and to hand over the keys of its certificate authority.
public record StandbyAddresses(long cluster) {

    public String setting(String address) {
        return "standby." + HexFormat.of().toHexDigits(cluster) + "." + address;
    }

    public List<String> in(Store store) {
        var prefix = setting("");
        try (var view = store.openReadView()) {
            return view.settings(prefix).stream()
                    .map(setting -> setting.name().substring(prefix.length()))
                    .toList();
        }
    }
}
