package dev.mainstay.simulator.rewrite;

import dev.mainstay.simulator.machine.Replaces;
import dev.mainstay.simulator.machine.Replaces.Scope;
import java.lang.classfile.AnnotationElement;
import java.lang.classfile.AnnotationValue;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.MethodModel;
import java.lang.classfile.TypeKind;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// A method with the annotation [Replaces].
///
/// @param target the internal name of the class whose method it replaces
record Replacement(String target, Scope scope, ClassDesc owner, String name, MethodTypeDesc type) {

    /// Finds a class's replacements in its bytes. Reflection would load the classes to be
    /// rewritten.
    static List<Replacement> in(byte[] bytes) {
        var model = ClassFile.of().parse(bytes);
        var found = new ArrayList<Replacement>();
        for (var method : model.methods()) {
            method.findAttribute(Attributes.runtimeInvisibleAnnotations()).stream()
                    .flatMap(attribute -> attribute.annotations().stream())
                    .filter(annotation ->
                            annotation.className().equalsString(Replaces.class.descriptorString()))
                    .forEach(annotation -> found.add(of(model, method, annotation.elements())));
        }
        return found;
    }

    private static Replacement of(
            ClassModel model, MethodModel method, List<AnnotationElement> elements) {
        var target = "";
        var scope = Scope.SIMULATED_THREADS;
        for (var element : elements) {
            if (element.value() instanceof AnnotationValue.OfString text) {
                target = text.stringValue().replace('.', '/');
            } else if (element.value() instanceof AnnotationValue.OfEnum constant) {
                scope = Scope.valueOf(constant.constantName().stringValue());
            }
        }
        return new Replacement(
                target,
                scope,
                model.thisClass().asSymbol(),
                method.methodName().stringValue(),
                method.methodTypeSymbol());
    }

    boolean replacesCalls() {
        return scope == Scope.ALL_CALLS || scope == Scope.APPLICATION_CALLS;
    }

    boolean matches(String method, MethodTypeDesc original, boolean isStatic) {
        int receivers = isStatic ? 0 : 1;
        return name.equals(method)
                && type.parameterCount() == original.parameterCount() + receivers
                && IntStream.range(0, original.parameterCount())
                        .allMatch(i ->
                                List.of(ConstantDescs.CD_Object, original.parameterType(i))
                                        .contains(type.parameterType(i + receivers)));
    }

    /// Writes code that passes a method's arguments to the replacement, and returns its result.
    void forward(CodeBuilder code) {
        int slot = 0;
        for (var parameter : type.parameterList()) {
            code.loadLocal(TypeKind.from(parameter), slot);
            slot += TypeKind.from(parameter).slotSize();
        }
        code.invokestatic(owner, name, type).return_(TypeKind.from(type.returnType()));
    }
}
