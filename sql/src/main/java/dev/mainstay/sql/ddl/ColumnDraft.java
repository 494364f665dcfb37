package dev.mainstay.sql.ddl;

import dev.mainstay.sql.catalog.Relation.Column;
import dev.mainstay.sql.kind.IdentityKind;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A mutable copy of a column, for the statement that creates or changes it.
final class ColumnDraft {

    final int number;
    String name;
    int type;
    int typmod = -1;
    boolean isNotNull;
    @Nullable String defaultText;
    IdentityKind identity = IdentityKind.NONE;
    boolean isGenerated;
    boolean isDropped;
    @Nullable String missing;
    int collation;
    int dimensions;
    Map<String, String> settings = Map.of();

    ColumnDraft(int number, String name, int type) {
        this.number = number;
        this.name = name;
        this.type = type;
    }

    ColumnDraft(Column column) {
        number = column.number();
        name = column.name();
        type = column.type();
        typmod = column.typmod();
        isNotNull = column.isNotNull();
        defaultText = column.defaultText();
        identity = column.identity();
        isGenerated = column.isGenerated();
        isDropped = column.isDropped();
        missing = column.missing();
        collation = column.collation();
        dimensions = column.dimensions();
        settings = column.settings();
    }

    Column build() {
        return new Column(
                number,
                name,
                type,
                typmod,
                isNotNull,
                defaultText,
                identity,
                isGenerated,
                isDropped,
                missing,
                collation,
                dimensions,
                settings);
    }

    ColumnDraft withName(String other) {
        name = other;
        return this;
    }

    ColumnDraft withNotNull(boolean is) {
        isNotNull = is;
        return this;
    }

    ColumnDraft withDefault(@Nullable String text) {
        defaultText = text;
        return this;
    }

    ColumnDraft withIdentity(IdentityKind kind) {
        identity = kind;
        return this;
    }
}
