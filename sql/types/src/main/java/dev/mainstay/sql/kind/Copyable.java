package dev.mainstay.sql.kind;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Marks a record that is copied with some components changed. The compiler generates the class
/// `XBuilder` for the record `X`, and the record implements `XBuilder.With`. A nested record's
/// builder has both names, as in `ExprVarBuilder`.
///
/// `x.withName(name)` changes one component, and `x.with().name(name).owner(owner).build()` changes
/// several. A builder starts from a record or asks for every component in turn, so no component can
/// be forgotten.
@RecordBuilder.Template(
        options =
                @RecordBuilder.Options(
                        builderMode = RecordBuilder.BuilderMode.STAGED,
                        addStaticBuilder = false))
@Retention(RetentionPolicy.SOURCE)
@Target(ElementType.TYPE)
public @interface Copyable {}
