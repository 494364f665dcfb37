package dev.mainstay.sql.type.json.path;

import dev.mainstay.sql.type.Nesting;

/// Enforces [Nesting#JSON_PATH] on a parsed path. The parser reads chains of operators and of
/// accessors in loops, but writing and running them take a level of recursion for each link.

final class PathDepth {

    private PathDepth() {}

    static void check(JsonPath.Node root) {
        check(root, 0);
    }

    private static void check(JsonPath.Node node, int outer) {
        int depth = Nesting.JSON_PATH.check(outer + 1);
        switch (node) {
            case JsonPath.Literal _, JsonPath.Variable _, JsonPath.Place _ -> {}
            case JsonPath.Sign sign -> check(sign.argument(), depth);
            case JsonPath.Not not -> check(not.argument(), depth);
            case JsonPath.IsUnknown test -> check(test.argument(), depth);
            case JsonPath.Exists exists -> check(exists.argument(), depth);
            case JsonPath.LikeRegex like -> check(like.argument(), depth);
            case JsonPath.Binary binary -> {
                check(binary.left(), depth);
                check(binary.right(), depth);
            }
            case JsonPath.Chain chain -> {
                check(chain.head(), depth);
                for (var step : chain.steps()) {
                    depth = Nesting.JSON_PATH.check(depth + 1);
                    check(step, depth);
                }
            }
        }
    }

    private static void check(JsonPath.Step step, int depth) {
        if (step instanceof JsonPath.Filter filter) {
            check(filter.predicate(), depth);
        } else if (step instanceof JsonPath.Elements elements) {
            for (var range : elements.ranges()) {
                check(range.from(), depth);
                var to = range.to();
                if (to != null) {
                    check(to, depth);
                }
            }
        }
    }
}
