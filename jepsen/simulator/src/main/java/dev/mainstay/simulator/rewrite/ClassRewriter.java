package dev.mainstay.simulator.rewrite;

import static java.lang.constant.ConstantDescs.CD_Class;
import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_String;
import static java.lang.constant.ConstantDescs.CD_boolean;
import static java.lang.constant.ConstantDescs.CD_void;

import dev.mainstay.simulator.machine.KeptReference;
import dev.mainstay.simulator.machine.Replaces.Scope;
import dev.mainstay.simulator.machine.Scheduler;
import dev.mainstay.simulator.machine.Statics;
import dev.mainstay.simulator.rewrite.Rules.Kind;
import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassElement;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.FieldModel;
import java.lang.classfile.FieldTransform;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.Utf8Entry;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.MonitorInstruction;
import java.lang.classfile.instruction.NewObjectInstruction;
import java.lang.classfile.instruction.StackInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.constant.MethodHandleDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodHandleInfo;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Applies the [Rules] to one class. The result has no stack maps, so the JVM must not verify it.
final class ClassRewriter implements ClassTransform {

    static final ClassFile FORMAT = ClassFile.of(ClassFile.StackMapsOption.DROP_STACK_MAPS);

    private static final ClassDesc STATICS = ClassDesc.of(Statics.class.getName());
    private static final ClassDesc SCHEDULER = ClassDesc.of(Scheduler.class.getName());
    private static final ClassDesc KEPT = ClassDesc.of(KeptReference.class.getName());
    private static final String THRESHOLDS = "dev/mainstay/statemachine/tuning/Thresholds";
    private static final Pattern CONCURRENT =
            Pattern.compile("java/util/concurrent/(?!TimeUnit).*");

    private final Rules rules;
    private final ClassModel model;
    private final String name;
    private final boolean isApplication;
    private boolean hasThresholds;

    private ClassRewriter(Rules rules, ClassModel model) {
        this.rules = rules;
        this.model = model;
        name = model.thisClass().asInternalName();
        // This executor compares the current thread with the threads that it has made.
        isApplication =
                !name.startsWith("java/") || name.contains("ThreadPerTaskExecutor$TaskRunner");
    }

    /// Returns nothing if no rule concerns the class.
    static Optional<byte[]> rewrite(Rules rules, byte[] bytes) {
        var rewriter = new ClassRewriter(rules, FORMAT.parse(bytes));
        return rewriter.isConcerned()
                ? Optional.of(FORMAT.transformClass(rewriter.model, rewriter))
                : Optional.empty();
    }

    private boolean isConcerned() {
        boolean isConcerned = !rules.of(name).isEmpty() || !rules.replacements(name).isEmpty();
        for (var entry : model.constantPool()) {
            if (entry instanceof MemberRefEntry member) {
                var owner = member.owner().asInternalName();
                isConcerned |= isWeak(member.owner());
                hasThresholds |=
                        owner.equals(THRESHOLDS) && !name.equals(THRESHOLDS) && !isInterface();
                for (var replacement : rules.replacements(owner)) {
                    isConcerned |=
                            replacement.replacesCalls()
                                    && member.name().equalsString(replacement.name());
                }
                for (var rule : rules.of(owner)) {
                    isConcerned |= member.name().equalsString(rule.member());
                }
            }
        }
        return isConcerned || hasThresholds || rules.preempts(name);
    }

    private boolean isWeak(ClassEntry type) {
        return name.startsWith("dev/mainstay/")
                && type.name().equalsString("java/lang/ref/WeakReference");
    }

    private boolean isInterface() {
        return (model.flags().flagsMask() & ClassFile.ACC_INTERFACE) != 0;
    }

    /// Fails if a rule names a member that the class no longer has.
    @Override
    public void atStart(ClassBuilder builder) {
        var wanted = new HashSet<Object>();
        rules.of(name).forEach(rule -> wanted.add(rule.member()));
        rules.replacements(name).stream()
                .filter(each -> !each.replacesCalls())
                .forEach(wanted::add);
        model.fields().forEach(field -> wanted.remove(field.fieldName().stringValue()));
        for (var method : model.methods()) {
            wanted.remove(method.methodName().stringValue());
            replacement(method).ifPresent(wanted::remove);
        }
        if (!wanted.isEmpty()) {
            throw new LinkageError(
                    "the simulator's rules name what %s lacks: %s".formatted(name, wanted));
        }
    }

    @Override
    public void accept(ClassBuilder builder, ClassElement element) {
        if (element instanceof MethodModel method && method.code().isPresent()) {
            builder.transformMethod(
                    method,
                    (out, part) -> {
                        if (part instanceof CodeModel code) {
                            out.withCode(body -> writeMethod(body, method, code));
                        } else {
                            out.with(part);
                        }
                    });
            if (isInitializer(method)) {
                copyInitializer(builder, method.code().orElseThrow());
            }
        } else if (element instanceof FieldModel field
                && isPerSeed(field.fieldName(), field.fieldTypeSymbol())) {
            int flags = field.flags().flagsMask();
            builder.transformField(
                    field,
                    FieldTransform.endHandler(out ->
                            out.withFlags(
                                    (flags & ClassFile.ACC_STATIC) == 0
                                            ? flags
                                            : flags & ~ClassFile.ACC_FINAL)));
        } else {
            builder.with(element);
        }
    }

    private static boolean isInitializer(MethodModel method) {
        return method.methodName().equalsString(ConstantDescs.CLASS_INIT_NAME);
    }

    private boolean isPerSeed(Utf8Entry field, ClassDesc type) {
        return hasThresholds && type.isPrimitive() && !field.equalsString("$assertionsDisabled");
    }

    private boolean isPerProcess(FieldInstruction field) {
        return rules.find(
                        Kind.PER_PROCESS,
                        field.owner().asInternalName(),
                        field.name().stringValue())
                .isPresent();
    }

    private Optional<Replacement> replacement(MethodModel method) {
        boolean isStatic = (method.flags().flagsMask() & ClassFile.ACC_STATIC) != 0;
        return rules.replacements(name).stream()
                .filter(each ->
                        !each.replacesCalls()
                                && each.matches(
                                        method.methodName().stringValue(),
                                        method.methodTypeSymbol(),
                                        isStatic))
                .findFirst();
    }

    private void writeMethod(CodeBuilder out, MethodModel method, CodeModel code) {
        var member = method.methodName().stringValue();
        var replacement = replacement(method);
        if (rules.find(Kind.SKIP, name, member).isPresent()) {
            returnZero(out, TypeKind.from(method.methodTypeSymbol().returnType()));
        } else if (replacement.isPresent() && replacement.get().scope() == Scope.ALL_THREADS) {
            replacement.get().forward(out);
        } else {
            replacement.ifPresent(found ->
                    out.invokestatic(SCHEDULER, "isSimulating", MethodTypeDesc.of(CD_boolean))
                            .ifThen(found::forward));
            rules.find(Kind.RARE, name, member)
                    .ifPresent(rule ->
                            out.ldc(rule.label())
                                    .invokestatic(
                                            STATICS,
                                            "reach",
                                            MethodTypeDesc.of(CD_void, CD_String)));
            boolean isInitializer = isInitializer(method);
            if (isInitializer && hasThresholds) {
                out.ldc(model.thisClass())
                        .invokestatic(STATICS, "register", MethodTypeDesc.of(CD_void, CD_Class));
            }
            boolean preempts = rules.preempts(name) && !member.startsWith("<");
            int place = (name + member).hashCode();
            for (var element : code) {
                if (preempts && synchronizes(element)) {
                    out.loadConstant(place++)
                            .invokestatic(
                                    SCHEDULER,
                                    "mayPreempt",
                                    MethodTypeDesc.of(CD_void, ConstantDescs.CD_int));
                }
                writeElement(out, element, isInitializer);
            }
        }
    }

    private boolean synchronizes(CodeElement element) {
        return switch (element) {
            case MonitorInstruction monitor -> monitor.opcode() == Opcode.MONITORENTER;
            case InvokeInstruction call ->
                    CONCURRENT.matcher(call.owner().asInternalName()).matches()
                            && !call.name().equalsString("<init>");
            case FieldInstruction access ->
                    access.owner().equals(model.thisClass())
                            && model.fields().stream()
                                    .anyMatch(field ->
                                            field.fieldName().equals(access.name())
                                                    && (field.flags().flagsMask()
                                                                    & ClassFile.ACC_VOLATILE)
                                                            != 0);
            default -> false;
        };
    }

    private static void returnZero(CodeBuilder out, TypeKind kind) {
        switch (kind) {
            case VOID -> {}
            case REFERENCE -> out.aconst_null();
            default -> out.iconst_0().conversion(TypeKind.INT, kind.asLoadable());
        }
        out.return_(kind);
    }

    private void copyInitializer(ClassBuilder builder, CodeModel code) {
        int flags = ClassFile.ACC_STATIC | ClassFile.ACC_PRIVATE | ClassFile.ACC_SYNTHETIC;
        for (var copy : List.of(Statics.FOR_PROCESS, Statics.FOR_SEED)) {
            boolean isForSeed = copy.equals(Statics.FOR_SEED);
            if (isForSeed
                    ? hasThresholds
                    : rules.of(name).stream().anyMatch(rule -> rule.kind() == Kind.PER_PROCESS)) {
                builder.withMethodBody(
                        copy,
                        ConstantDescs.MTD_void,
                        flags,
                        out -> code.forEach(element -> writeCopy(out, element, isForSeed)));
            }
        }
    }

    private void writeCopy(CodeBuilder out, CodeElement element, boolean isForSeed) {
        if (!(element instanceof FieldInstruction field) || field.opcode() != Opcode.PUTSTATIC) {
            writeElement(out, element, false);
        } else if (isForSeed && isPerSeed(field.name(), field.typeSymbol())) {
            out.with(field);
        } else if (!isForSeed && isPerProcess(field)) {
            out.ldc(key(field))
                    .invokestatic(STATICS, "put", MethodTypeDesc.of(CD_void, CD_Object, CD_String));
        } else {
            out.with(
                    StackInstruction.of(
                            TypeKind.from(field.typeSymbol()).slotSize() == 2
                                    ? Opcode.POP2
                                    : Opcode.POP));
        }
    }

    private static String key(FieldInstruction field) {
        return field.owner().asInternalName() + "." + field.name().stringValue();
    }

    private void writeElement(CodeBuilder out, CodeElement element, boolean isInitializer) {
        switch (element) {
            case NewObjectInstruction creation when isWeak(creation.className()) -> out.new_(KEPT);
            case InvokeInstruction call
                    when isWeak(call.owner()) && call.opcode() == Opcode.INVOKESPECIAL ->
                    out.invokespecial(KEPT, ConstantDescs.INIT_NAME, call.typeSymbol());
            // The time at which a class was loaded must lie before every simulation.
            case InvokeInstruction call
                    when isInitializer
                            && call.owner().asInternalName().equals("java/lang/System")
                            && call.name().equalsString("nanoTime") ->
                    out.lconst_0();
            case InvokeInstruction call ->
                    callee(
                                    call.owner().asInternalName(),
                                    call.name().stringValue(),
                                    call.typeSymbol(),
                                    call.opcode() == Opcode.INVOKESTATIC)
                            .ifPresentOrElse(
                                    found ->
                                            out.invokestatic(
                                                    found.owner(), found.name(), found.type()),
                                    () -> out.with(call));
            case InvokeDynamicInstruction call ->
                    out.invokedynamic(
                            call.invokedynamic()
                                    .asSymbol()
                                    .withArgs(
                                            call.bootstrapArgs().stream()
                                                    .map(this::redirect)
                                                    .toArray(ConstantDesc[]::new)));
            case FieldInstruction field
                    when !isInitializer
                            && field.opcode() == Opcode.GETSTATIC
                            && isPerProcess(field) ->
                    out.ldc(field.owner())
                            .ldc(key(field))
                            .invokestatic(
                                    STATICS,
                                    "get",
                                    MethodTypeDesc.of(CD_Object, CD_Class, CD_String))
                            .checkcast(field.typeSymbol());
            default -> out.with(element);
        }
    }

    /// Redirects a method reference, such as `System::nanoTime`.
    private ConstantDesc redirect(ConstantDesc argument) {
        if (argument instanceof DirectMethodHandleDesc handle
                && handle.lookupDescriptor().startsWith("(")) {
            var owner = handle.owner().descriptorString();
            var found =
                    callee(
                            owner.substring(1, owner.length() - 1),
                            handle.methodName(),
                            MethodTypeDesc.ofDescriptor(handle.lookupDescriptor()),
                            handle.refKind() == MethodHandleInfo.REF_invokeStatic);
            if (found.isPresent()) {
                return MethodHandleDesc.ofMethod(
                        DirectMethodHandleDesc.Kind.STATIC,
                        found.get().owner(),
                        found.get().name(),
                        found.get().type());
            }
        }
        return argument;
    }

    private Optional<Replacement> callee(
            String owner, String method, MethodTypeDesc type, boolean isStatic) {
        for (var each : rules.replacements(owner)) {
            boolean applies =
                    each.scope() == Scope.ALL_CALLS || (isApplication && each.replacesCalls());
            if (applies && each.matches(method, type, isStatic)) {
                return Optional.of(each);
            }
        }
        return Optional.empty();
    }
}
