package dev.mainstay.sql.catalog;

import dev.mainstay.sql.catalog.Index.Part;
import dev.mainstay.sql.kind.ConstraintKind;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.type.Collator;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;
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
        var key =
                Constraint.of(CONSTRAINT, "kv_pkey", ConstraintKind.PRIMARY_KEY)
                        .withColumns(List.of(1))
                        .withIndex(INDEX)
                        .withIsNoInherit(false);
        return Relation.of(
                        BuiltInObjects.ETCD_KEYS,
                        BuiltInObjects.HA,
                        "kv",
                        RelationKind.TABLE,
                        BuiltInObjects.SUPERUSER)
                .withColumns(List.copyOf(columns))
                .withIndexes(List.of(primaryIndex()))
                .withConstraints(List.of(key))
                .withStorage(STORAGE);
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
        return Index.of(INDEX)
                .withName("kv_pkey")
                .withStorage(STORAGE)
                .withParts(List.of(part))
                .withIsUnique(true)
                .withIsPrimary(true);
    }

    private static Column column(int number, String name, int type, @Nullable String generated) {
        return Column.of(number, name, type)
                .withIsNotNull(generated == null)
                .withDefaultText(generated)
                .withIsGenerated(generated != null)
                .withCollation(type == Oids.TEXT ? Collation.C : 0);
    }
}
