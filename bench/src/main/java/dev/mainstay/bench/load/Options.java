package dev.mainstay.bench.load;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// Command line options of the form `--name value`; an unknown name is refused.
final class Options {

    private final Map<String, String> values = new TreeMap<>();
    private final List<String> settings = new ArrayList<>();

    /// @param known the names with their default values
    Options(String[] arguments, Map<String, String> known) {
        values.putAll(known);
        for (var i = 0; i < arguments.length; i += 2) {
            var name = arguments[i].replaceFirst("^--", "");
            if (i + 1 == arguments.length || !(known.containsKey(name) || name.equals("set"))) {
                throw new IllegalArgumentException(
                        "%s is unknown or has no value; there are, with their defaults: %s, and --set"
                                        .formatted(arguments[i], new TreeMap<>(known))
                                + " KEY=VALUE for the nodes");
            }
            if (name.equals("set")) {
                settings.add(arguments[i + 1]);
            } else {
                values.put(name, arguments[i + 1]);
            }
        }
    }

    /// Ends the program with one line if the arguments are wrong.
    static Options orExit(String[] arguments, Map<String, String> known) {
        try {
            return new Options(arguments, known);
        } catch (IllegalArgumentException e) {
            System.err.println(e.getMessage());
            System.exit(2);
            throw e;
        }
    }

    String text(String name) {
        return Objects.requireNonNull(values.get(name), name);
    }

    int number(String name) {
        return Integer.parseInt(text(name));
    }

    /// Returns the `--set key=value` settings for Mainstay's nodes.
    String[] settings() {
        return settings.toArray(String[]::new);
    }
}
