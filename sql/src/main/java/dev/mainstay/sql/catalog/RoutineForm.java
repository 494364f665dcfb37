package dev.mainstay.sql.catalog;

import dev.mainstay.sql.catalog.Routine.Parameter;

/// A [Routine]'s fields in their stored order; new ones come last.
final class RoutineForm {

    private RoutineForm() {}

    static void write(FieldSink to, Routine routine) {
        to.number(routine.oid())
                .number(routine.namespace())
                .text(routine.name())
                .letter(routine.kind())
                .number(routine.owner())
                .text(routine.language())
                .list(routine.parameters(), RoutineForm::parameter)
                .number(routine.returnType())
                .flag(routine.returnsSet())
                .letter(routine.volatility())
                .flag(routine.isStrict())
                .flag(routine.isSecurityDefiner())
                .flag(routine.isLeakproof())
                .letter(routine.parallel())
                .text(routine.cost())
                .text(routine.rows());
        StoredForm.settings(to, routine.settings())
                .text(routine.source())
                .flag(routine.isStandard())
                .list(routine.references(), RelationForm::reference);
    }

    static Routine read(FieldSource from) {
        return new Routine(
                from.number(),
                from.number(),
                from.text(),
                from.letter(),
                from.number(),
                from.text(),
                from.list(RoutineForm::parameter),
                from.number(),
                from.flag(),
                from.letter(),
                from.flag(),
                from.flag(),
                from.flag(),
                from.letter(),
                from.text(),
                from.text(),
                from.texts(),
                from.text(),
                from.flag(),
                from.list(RelationForm::reference));
    }

    private static void parameter(FieldSink to, Parameter parameter) {
        to.text(parameter.name())
                .letter(parameter.mode())
                .number(parameter.type())
                .optional(parameter.defaultText());
    }

    private static Parameter parameter(FieldSource from) {
        return new Parameter(from.text(), from.letter(), from.number(), from.optional());
    }
}
