package dev.mainstay.server.kv;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Validates peer URLs as etcd does: each needs a known scheme, a host and a port, and no path.
/// etcd's `unix` and `unixs` are refused, because members use only TCP.
final class PeerUrls {

    private static final Set<String> SCHEMES = Set.of("http", "https");

    private PeerUrls() {}

    /// Validates the URLs and returns them sorted.
    static List<String> checked(List<String> urls) throws Rejection {
        if (urls.isEmpty()) {
            throw new Rejection(EtcdError.BAD_MEMBER_URLS);
        }
        var checked = new ArrayList<String>(urls.size());
        for (var url : urls) {
            if (!isValid(url.strip())) {
                throw new Rejection(EtcdError.BAD_MEMBER_URLS);
            }
            checked.add(url.strip());
        }
        checked.sort(null);
        return checked;
    }

    private static boolean isValid(String text) {
        try {
            var url = new URI(text);
            return url.getScheme() != null
                    && SCHEMES.contains(url.getScheme())
                    && url.getHost() != null
                    // gRPC would throw for an invalid port on every member, and again after each
                    // restart.
                    && url.getPort() > 0
                    && url.getPort() <= 65_535
                    && url.getRawPath().isEmpty();
        } catch (URISyntaxException e) {
            return false;
        }
    }
}
