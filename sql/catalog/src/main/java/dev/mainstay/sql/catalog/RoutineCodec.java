package dev.mainstay.sql.catalog;

import dev.mainstay.sql.catalog.Routine.Parameter;
import dev.mainstay.sql.kind.ParallelSafety;
import dev.mainstay.sql.kind.ParameterMode;
import dev.mainstay.sql.kind.RoutineKind;
import dev.mainstay.sql.kind.Volatility;
import java.util.Objects;

/// Encodes and decodes a [Routine]. Part of the disk format: new fields come last.
final class RoutineCodec {

    private RoutineCodec() {}

    static void write(CatalogFieldWriter to, Routine routine) {
        to.number(routine.oid())
                .number(routine.namespace())
                .text(routine.name())
                .letter(routine.kind().letter())
                .number(routine.owner())
                .text(routine.language())
                .list(routine.parameters(), RoutineCodec::parameter)
                .number(routine.returnType())
                .flag(routine.returnsSet())
                .letter(routine.volatility().letter())
                .flag(routine.isStrict())
                .flag(routine.isSecurityDefiner())
                .flag(routine.isLeakproof())
                .letter(routine.parallel().letter())
                .text(routine.cost())
                .text(routine.rows())
                .texts(routine.settings())
                .text(routine.source())
                .flag(routine.isStandard())
                .list(routine.references(), RelationCodec::reference)
                .section()
                .optional(routine.aggregate(), RoutineCodec::aggregate);
    }

    static Routine read(CatalogFieldReader from) {
        return new Routine(
                from.number(),
                from.number(),
                from.text(),
                RoutineKind.of(from.letter()),
                from.number(),
                from.text(),
                from.list(RoutineCodec::parameter),
                from.number(),
                from.flag(),
                Volatility.of(from.letter()),
                from.flag(),
                from.flag(),
                from.flag(),
                ParallelSafety.of(from.letter()),
                from.text(),
                from.text(),
                from.texts(),
                from.text(),
                from.flag(),
                from.list(RelationCodec::reference),
                from.optional(RoutineCodec::aggregate));
    }

    private static void parameter(CatalogFieldWriter to, Parameter parameter) {
        to.text(parameter.name())
                .letter(parameter.mode().letter())
                .number(parameter.type())
                .optional(parameter.defaultText());
    }

    private static Parameter parameter(CatalogFieldReader from) {
        return new Parameter(
                from.text(), ParameterMode.of(from.letter()), from.number(), from.optional());
    }

    private static void aggregate(CatalogFieldWriter to, AggregateDefinition aggregate) {
        to.optional(aggregate.plain(), RoutineCodec::implementation)
                .optional(aggregate.moving(), RoutineCodec::implementation)
                .number(aggregate.combine())
                .number(aggregate.serialize())
                .number(aggregate.deserialize())
                .number(aggregate.sortOperator());
    }

    private static AggregateDefinition aggregate(CatalogFieldReader from) {
        return new AggregateDefinition(
                Objects.requireNonNull(from.optional(RoutineCodec::implementation)),
                from.optional(RoutineCodec::implementation),
                from.number(),
                from.number(),
                from.number(),
                from.number());
    }

    private static void implementation(
            CatalogFieldWriter to, AggregateDefinition.Implementation way) {
        to.number(way.transition())
                .number(way.inverse())
                .number(way.finalFunction())
                .flag(way.isFinalExtra())
                .letter(way.finalModify())
                .number(way.stateType())
                .number(way.stateSpace())
                .optional(way.initial());
    }

    private static AggregateDefinition.Implementation implementation(CatalogFieldReader from) {
        return new AggregateDefinition.Implementation(
                from.number(),
                from.number(),
                from.number(),
                from.flag(),
                from.letter(),
                from.number(),
                from.number(),
                from.optional());
    }
}
