package dev.mainstay.sql.system;

import dev.mainstay.sql.catalog.Comment;
import dev.mainstay.sql.seed.Seed;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// PostgreSQL's comments on its built-in types, functions and operators.
public final class BuiltInComments {

    private static final Map<Integer, List<Comment>> BY_OBJECT = new HashMap<>();

    static {
        for (var row : Seed.of("pg_description").rows()) {
            var comment =
                    new Comment(
                            row.oid("classoid"),
                            row.oid("objoid"),
                            row.oid("objsubid"),
                            row.text("description"));
            BY_OBJECT.computeIfAbsent(comment.object(), _ -> new ArrayList<>(1)).add(comment);
        }
    }

    private BuiltInComments() {}

    static List<Comment> all() {
        return BY_OBJECT.values().stream().flatMap(Collection::stream).toList();
    }

    /// Returns the comments on all objects with this oid, in any catalog, and on their columns.
    public static List<Comment> of(int object) {
        return BY_OBJECT.getOrDefault(object, List.of());
    }

    public static @Nullable String of(int catalog, int object, int column) {
        for (var comment : of(object)) {
            if (comment.catalog() == catalog && comment.column() == column) {
                return comment.text();
            }
        }
        return null;
    }
}
