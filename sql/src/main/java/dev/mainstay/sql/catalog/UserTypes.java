package dev.mainstay.sql.catalog;

import dev.mainstay.sql.catalog.CatalogContents.Name;
import dev.mainstay.sql.kind.TypeCategory;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.type.ArrayCodec;
import dev.mainstay.sql.type.Codec;
import dev.mainstay.sql.type.DomainCodec;
import dev.mainstay.sql.type.EnumCodec;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.RecordCodec;
import dev.mainstay.sql.type.Types;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The types of one catalog state: built-in types, user-defined types, the row type of each
/// relation, and their array types. Each is built on first use. Thread-safe.
final class UserTypes {

    private static final int NAME_MAX = 63;

    private static final Map<Name, PgType> BUILT_IN = builtIn();

    /// The object from which a type is built; with `isArray`, its array type.
    private record Source(Name name, CatalogObject object, boolean isArray) {}

    private final Map<Integer, Source> sources = new HashMap<>();
    private final Map<Name, Integer> names = new HashMap<>();
    private final Map<Integer, PgType> made = new ConcurrentHashMap<>();

    UserTypes(Collection<CatalogObject> objects) {
        for (var object : objects) {
            if (object instanceof UserType type) {
                add(type.oid(), new Name(type.namespace(), type.name()), object);
            } else if (object instanceof Relation relation && relation.rowType() != 0) {
                add(relation.rowType(), new Name(relation.namespace(), relation.name()), object);
            }
        }
        // Array types are named last, so that they yield to explicitly named types.
        for (var object : objects) {
            if (object instanceof UserType type) {
                addArray(type.array(), new Name(type.namespace(), type.name()), object);
            } else if (object instanceof Relation relation && relation.rowArrayType() != 0) {
                addArray(
                        relation.rowArrayType(),
                        new Name(relation.namespace(), relation.name()),
                        object);
            }
        }
    }

    private void add(int oid, Name name, CatalogObject object) {
        sources.put(oid, new Source(name, object, false));
        names.put(name, oid);
    }

    private void addArray(int oid, Name element, CatalogObject object) {
        var name = element;
        do {
            var text = "_" + name.name();
            name =
                    new Name(
                            element.namespace(),
                            text.substring(0, Math.min(NAME_MAX, text.length())));
        } while (names.containsKey(name));
        sources.put(oid, new Source(name, object, true));
        names.put(name, oid);
    }

    private static Map<Name, PgType> builtIn() {
        var types = new HashMap<Name, PgType>();
        Types.all().forEach(type -> types.put(new Name(type.namespace(), type.name()), type));
        return Map.copyOf(types);
    }

    @Nullable PgType of(int oid) {
        var type = made.get(oid);
        if (type == null) {
            var source = sources.get(oid);
            if (source == null) {
                return Types.of(oid);
            }
            type = make(oid, source);
            made.put(oid, type);
        }
        return type;
    }

    @Nullable PgType of(int namespace, String name) {
        var key = new Name(namespace, name);
        var oid = names.get(key);
        return oid == null ? BUILT_IN.get(key) : of(oid);
    }

    Collection<PgType> all() {
        var all = new ArrayList<>(Types.all());
        for (int oid : sources.keySet()) {
            all.add(get(oid));
        }
        return List.copyOf(all);
    }

    private PgType get(int oid) {
        var type = of(oid);
        if (type == null) {
            throw new IllegalStateException("the catalog names type " + oid + " and has none");
        }
        return type;
    }

    private PgType make(int oid, Source source) {
        return switch (source.object) {
            case UserType type when source.isArray -> array(oid, source, type.oid());
            case Relation relation when source.isArray -> array(oid, source, relation.rowType());
            case UserType type when type.kind() == TypeKind.ENUM -> enumeration(type);
            case UserType type -> domain(type);
            case Relation relation -> composite(relation);
            default -> throw new IllegalStateException("no type: " + source.object);
        };
    }

    private PgType array(int oid, Source source, int elementOid) {
        var element = get(elementOid);
        return new PgType(
                oid,
                source.name.namespace(),
                source.name.name(),
                TypeKind.BASE,
                -1,
                TypeCategory.ARRAY,
                false,
                element.delimiter(),
                elementOid,
                0,
                0,
                0,
                -1,
                false,
                new ArrayCodec(element));
    }

    private static PgType enumeration(UserType type) {
        return userType(type, 4, TypeCategory.ENUM, ',', new EnumCodec(type.name(), type.labels()));
    }

    private PgType domain(UserType type) {
        var base = get(type.base());
        var codec = new DomainCodec(type.oid(), base.codec(), type.baseTypmod());
        return userType(type, base.length(), base.category(), base.delimiter(), codec);
    }

    private static PgType userType(
            UserType type, int length, TypeCategory category, char delimiter, Codec codec) {
        return new PgType(
                type.oid(),
                type.namespace(),
                type.name(),
                type.kind(),
                length,
                category,
                false,
                delimiter,
                0,
                type.array(),
                0,
                type.base(),
                type.baseTypmod(),
                type.isNotNull(),
                codec);
    }

    private PgType composite(Relation relation) {
        var fields = new ArrayList<RecordCodec.Field>();
        for (var column : relation.columns()) {
            int type = column.isDropped() ? Oids.VOID : column.type();
            fields.add(new RecordCodec.Field(get(type), column.typmod()));
        }
        return new PgType(
                relation.rowType(),
                relation.namespace(),
                relation.name(),
                TypeKind.COMPOSITE,
                -1,
                TypeCategory.COMPOSITE,
                false,
                ',',
                0,
                relation.rowArrayType(),
                relation.oid(),
                0,
                -1,
                false,
                new RecordCodec(relation.rowType(), List.copyOf(fields)));
    }
}
