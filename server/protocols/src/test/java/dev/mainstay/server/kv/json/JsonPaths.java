package dev.mainstay.server.kv.json;

import io.grpc.MethodDescriptor;
import java.util.Map;
import java.util.Set;

/// The JSON gateway's paths, for tests in other packages.
public final class JsonPaths {

    private JsonPaths() {}

    /// By the path after `/v3/`.
    public static Map<String, MethodDescriptor<?, ?>> methods() {
        return JsonRoutes.METHODS;
    }

    public static Set<String> pages() {
        return JsonGateway.PAGES;
    }
}
