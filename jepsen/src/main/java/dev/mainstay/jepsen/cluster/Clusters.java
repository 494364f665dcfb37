package dev.mainstay.jepsen.cluster;

import java.io.IOException;
import java.nio.file.Path;

/// Starts a cluster by the name of its product.
public final class Clusters {

    private static final String PRODUCT = "blackbox.product";
    private static final String OTHER_BUILD = "mainstay@";

    private Clusters() {}

    /// @param product `etcd`, `mainstay`, or `mainstay@DIR` for the build in another checkout
    /// @param settings `key=value` pairs, for Mainstay only
    public static KvCluster start(String product, int nodes, String... settings)
            throws IOException {
        if (product.startsWith(OTHER_BUILD)) {
            var home = Path.of(product.substring(OTHER_BUILD.length()));
            return MainstayCluster.start(home, nodes, settings);
        }
        return switch (product) {
            case "etcd" -> EtcdCluster.start(nodes);
            case "mainstay" -> MainstayCluster.start(nodes, settings);
            default -> throw new IllegalArgumentException("no such product: " + product);
        };
    }

    /// Starts three nodes of the product that the property `blackbox.product` names. The default is
    /// Mainstay; etcd serves to validate a test itself.
    public static KvCluster start() throws IOException {
        return start(System.getProperty(PRODUCT, "mainstay"), 3);
    }

    /// Like [#start()], but see [MainstayCluster#startCalm].
    public static KvCluster startCalm() throws IOException {
        var product = System.getProperty(PRODUCT, "mainstay");
        return product.equals("mainstay") ? MainstayCluster.startCalm(3) : start(product, 3);
    }
}
