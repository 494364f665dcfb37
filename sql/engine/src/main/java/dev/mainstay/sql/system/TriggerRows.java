package dev.mainstay.sql.system;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Trigger;
import dev.mainstay.sql.type.Bytes;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;

/// The rows of `pg_trigger`. Foreign keys are enforced without triggers, and have no rows.
final class TriggerRows {

    private static final int ROW = 1;
    private static final int BEFORE = 2;
    private static final int INSTEAD = 64;

    private TriggerRows() {}

    static void read(SystemScan request) {
        RelationTables.each(
                request,
                2,
                (relation, _) -> relation.triggers().forEach(each -> add(request, relation, each)));
    }

    private static void add(SystemScan request, Relation relation, Trigger trigger) {
        if (!request.wants(1, trigger.oid())) {
            return;
        }
        request.add(
                new SystemRowBuilder(19)
                        .oid(trigger.oid())
                        .oid(relation.oid())
                        .oid(relation.inheritance().parentPart(trigger.oid()))
                        .text(trigger.name())
                        .oid(trigger.function())
                        .int2(type(trigger))
                        .letter(trigger.enabled().letter())
                        .flag(false)
                        .oid(0)
                        .oid(0)
                        .oid(trigger.isConstraint() ? trigger.oid() : 0)
                        .flag(trigger.isDeferrable())
                        .flag(trigger.isDeferred())
                        .int2(trigger.arguments().size())
                        .int2Vector(trigger.columns())
                        .value(arguments(trigger))
                        .text(trigger.condition())
                        .text(trigger.oldTable())
                        .text(trigger.newTable()));
    }

    /// Returns the bits of `tgtype`.
    private static int type(Trigger trigger) {
        int type = (trigger.isForEachRow() ? ROW : 0) | (trigger.isBefore() ? BEFORE : 0);
        type |= trigger.isInstead() ? INSTEAD : 0;
        for (var event : trigger.events()) {
            type |=
                    switch (event) {
                        case INSERT -> 4;
                        case DELETE -> 8;
                        case UPDATE -> 16;
                        case TRUNCATE -> 32;
                    };
        }
        return type;
    }

    /// Returns `tgargs`: each argument followed by a zero byte.
    private static Bytes arguments(Trigger trigger) {
        var bytes = new ByteArrayOutputStream();
        for (var argument : trigger.arguments()) {
            bytes.writeBytes(argument.getBytes(StandardCharsets.UTF_8));
            bytes.write(0);
        }
        return Bytes.wrap(bytes.toByteArray());
    }
}
