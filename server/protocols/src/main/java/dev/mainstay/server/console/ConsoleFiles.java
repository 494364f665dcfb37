package dev.mainstay.server.console;

import java.io.IOException;
import java.util.Set;
import java.util.regex.Pattern;

/// The files that the browser loads: ours, and those of the chart library uPlot.
final class ConsoleFiles {

    private static final Pattern OURS = Pattern.compile("/[a-z-]+[.](html|css|js|svg)");
    private static final Set<String> OF_UPLOT = Set.of("/uPlot.iife.min.js", "/uPlot.min.css");
    private static final String UPLOT = "/META-INF/resources/webjars/uplot/1.6.30/dist";

    private ConsoleFiles() {}

    /// @param name begins with a slash
    static byte[] read(String name) throws IOException, HttpRefusal {
        if (OF_UPLOT.contains(name)) {
            return resource(UPLOT + name);
        }
        if (!OURS.matcher(name).matches()) {
            throw notFound();
        }
        return resource("web" + name);
    }

    static byte[] resource(String path) throws IOException, HttpRefusal {
        try (var in = ConsoleFiles.class.getResourceAsStream(path)) {
            if (in == null) {
                throw notFound();
            }
            return in.readAllBytes();
        }
    }

    static HttpRefusal notFound() {
        return new HttpRefusal(404, "the console has no such path");
    }

    static String type(String name) {
        return switch (name.substring(name.lastIndexOf('.'))) {
            case ".html" -> "text/html";
            case ".css" -> "text/css";
            case ".svg" -> "image/svg+xml";
            default -> "text/javascript";
        };
    }
}
