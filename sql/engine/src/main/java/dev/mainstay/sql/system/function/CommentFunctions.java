package dev.mainstay.sql.system.function;

import static dev.mainstay.sql.system.function.ResultValues.oid;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.Comment;
import dev.mainstay.sql.catalog.NotNullConstraint;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.largeobject.LargeObject;
import dev.mainstay.sql.largeobject.LargeObjectReader;
import dev.mainstay.sql.system.BuiltInComments;
import dev.mainstay.sql.type.Oids;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// `obj_description` and the other functions that read comments.
final class CommentFunctions {

    private CommentFunctions() {}

    static void register(Builtins builtins) {
        builtins.two("#1215", (call, object, catalog) -> of(call, object, catalog, 0))
                .one("#1348", (call, object) -> of(call, object, null, 0))
                .two(
                        "#1216",
                        (call, table, column) ->
                                of(
                                        call,
                                        table,
                                        "pg_class",
                                        column instanceof Integer number ? number : 0))
                .two("#1993", (call, object, catalog) -> of(call, object, catalog, 0));
    }

    private static @Nullable Object of(
            CallSite call, @Nullable Object object, @Nullable Object catalogName, int column) {
        int oid = oid(object);
        if (catalogName == null) {
            var own =
                    call.env().planCatalog().mentioning(oid).stream()
                            .filter(Comment.class::isInstance)
                            .map(Comment.class::cast);
            return Stream.concat(own, BuiltInComments.of(oid).stream())
                    .filter(comment -> comment.column() == column)
                    .map(Comment::text)
                    .findFirst()
                    .orElse(null);
        }
        var found = ResultValues.lookUp(call, Oids.REGCLASS, "pg_catalog." + catalogName);
        return found == null ? null : of(call, oid(found), oid, column);
    }

    private static @Nullable String of(CallSite call, int catalog, int object, int column) {
        if (catalog == LargeObject.CLASS) {
            var found = LargeObjectReader.ofStatement(call.env()).comments(object).iterator();
            return found.hasNext() ? found.next().text() : null;
        }
        var notNull =
                catalog == BuiltInObjects.CLASS_CONSTRAINT
                        ? NotNullConstraint.find(call.env().planCatalog(), object)
                        : null;
        if (notNull != null) {
            return notNull.details().comment().isEmpty() ? null : notNull.details().comment();
        }
        var text = call.env().planCatalog().comment(catalog, object, column);
        return text == null ? BuiltInComments.of(catalog, object, column) : text;
    }
}
