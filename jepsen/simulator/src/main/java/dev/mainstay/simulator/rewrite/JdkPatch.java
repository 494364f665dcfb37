package dev.mainstay.simulator.rewrite;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.net.URI;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// Writes the rewritten classes of `java.base` into a folder, for the JVM's `--patch-module`.
final class JdkPatch {

    /// The classes that read a clock, beside those that a rule names.
    private static final Pattern READS_CLOCK =
            Pattern.compile(
                    "java/(util/(concurrent/.*|Timer.*|Date|GregorianCalendar|ImmutableCollections)|time/Clock.*)");

    private JdkPatch() {}

    static void main(String[] arguments) throws IOException {
        var rules = new Rules();
        var named = rules.classes();
        var module = FileSystems.getFileSystem(URI.create("jrt:/")).getPath("/modules/java.base");
        var folder = Path.of(arguments[0]);
        try (var files = Files.walk(module.resolve("java"))) {
            for (var file :
                    files.map(each -> module.relativize(each).toString())
                            .filter(each -> each.endsWith(".class"))
                            .toList()) {
                var name = file.replace(".class", "");
                if (named.contains(name) || READS_CLOCK.matcher(name).matches()) {
                    var bytes =
                            ClassRewriter.rewrite(rules, Files.readAllBytes(module.resolve(file)));
                    if (bytes.isPresent()) {
                        Files.createDirectories(folder.resolve(file).getParent());
                        Files.write(folder.resolve(file), bytes.get());
                    }
                }
            }
        }
        var file = "java/lang/Class.class";
        Files.write(folder.resolve(file), withHashOfName(Files.readAllBytes(module.resolve(file))));
    }

    /// All identity hashes are 1 in the simulator's JVM, and the JDK has large maps of classes.
    private static byte[] withHashOfName(byte[] bytes) {
        var hash = MethodTypeDesc.of(ConstantDescs.CD_int);
        Consumer<CodeBuilder> body =
                code ->
                        code.aload(0)
                                .invokevirtual(
                                        ConstantDescs.CD_Class,
                                        "getName",
                                        MethodTypeDesc.of(ConstantDescs.CD_String))
                                .invokevirtual(ConstantDescs.CD_String, "hashCode", hash)
                                .ireturn();
        return ClassRewriter.FORMAT.transformClass(
                ClassRewriter.FORMAT.parse(bytes),
                ClassTransform.endHandler(
                        type -> type.withMethodBody("hashCode", hash, ClassFile.ACC_PUBLIC, body)));
    }
}
