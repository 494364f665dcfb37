package dev.mainstay.sql.catalog;

import dev.mainstay.sql.catalog.Index.Part;
import dev.mainstay.sql.kind.ConstraintKind;
import dev.mainstay.sql.kind.IdentityKind;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.type.Collator;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The table `ha.kv`: the keys of the etcd API, which lie in the same store.
final class EtcdTable {

    private static final int INDEX = 13_302;
    private static final int CONSTRAINT = 13_303;
    private static final int TEXT_OPERATORS = 3126;

    /// The storage number that marks the table of etcd's keys.
    private static final int STORAGE = -1;

    private EtcdTable() {}

    static Relation relation() {
        var columns = new ArrayList<Column>();
        columns.add(column(1, "key", Oids.TEXT, null));
        columns.add(column(2, "value", Oids.BYTEA, null));
        int number = 3;
        for (var name : List.of("lease", "version", "create_revision", "mod_revision")) {
            // These columns are generated, so that statements cannot set them.
            columns.add(column(number++, name, Oids.INT8, "NULL::bigint"));
        }
        return new Relation(
                BuiltInObjects.ETCD_KEYS,
                BuiltInObjects.HA,
                "kv",
                RelationKind.TABLE,
                BuiltInObjects.SUPERUSER,
                List.copyOf(columns),
                List.of(primaryIndex()),
                List.of(
                        new Constraint(
                                CONSTRAINT,
                                "kv_pkey",
                                ConstraintKind.PRIMARY_KEY,
                                List.of(1),
                                INDEX,
                                null,
                                null,
                                false,
                                false,
                                true,
                                false)),
                STORAGE,
                null,
                null,
                0,
                0,
                0,
                false,
                true,
                Map.of(),
                0,
                List.of());
    }

    private static Index primaryIndex() {
        var part =
                new Part(
                        1,
                        null,
                        Oids.TEXT,
                        false,
                        false,
                        TEXT_OPERATORS,
                        Collation.C,
                        0,
                        Collator.C);
        return new Index(
                INDEX,
                "kv_pkey",
                STORAGE,
                List.of(part),
                List.of(),
                true,
                true,
                true,
                null,
                true,
                true,
                "btree",
                Map.of(),
                false,
                List.of(),
                List.of(),
                false);
    }

    private static Column column(int number, String name, int type, @Nullable String generated) {
        return new Column(
                number,
                name,
                type,
                -1,
                generated == null,
                generated,
                IdentityKind.NONE,
                generated != null,
                false,
                null,
                type == Oids.TEXT ? Collation.C : 0,
                0,
                Map.of());
    }
}
