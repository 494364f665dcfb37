package dev.mainstay.server.telemetry;

import java.util.Map;
import java.util.function.Supplier;

/// Where the parts of the node register their gauges.
public interface Gauges {

    /// Exports every value of the map as `mainstay_<prefix>_<name>`. The supplier runs once per
    /// scrape, on the scraping thread, and must not block.
    void add(String prefix, Supplier<? extends Map<String, ? extends Number>> figures);
}
