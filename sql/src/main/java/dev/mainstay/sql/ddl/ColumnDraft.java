package dev.mainstay.sql.ddl;

import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.kind.IdentityKind;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A mutable copy of a column, for the statement that creates or changes it.
public final class ColumnDraft {

    public final int number;
    public String name;
    public int type;
    public int typmod = -1;
    public boolean isNotNull;
    public @Nullable String defaultText;
    public IdentityKind identity = IdentityKind.NONE;
    public boolean isGenerated;
    public boolean isDropped;
    public @Nullable String missing;
    public int collation;
    public int dimensions;
    public Map<String, String> settings = Map.of();

    public ColumnDraft(int number, String name, int type) {
        this.number = number;
        this.name = name;
        this.type = type;
    }

    public ColumnDraft(Column column) {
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

    public Column build() {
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

    public ColumnDraft withName(String other) {
        name = other;
        return this;
    }

    public ColumnDraft withNotNull(boolean is) {
        isNotNull = is;
        return this;
    }

    public ColumnDraft withDefault(@Nullable String text) {
        defaultText = text;
        return this;
    }

    public ColumnDraft withIdentity(IdentityKind kind) {
        identity = kind;
        return this;
    }
}
