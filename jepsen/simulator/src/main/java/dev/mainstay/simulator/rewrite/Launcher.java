package dev.mainstay.simulator.rewrite;

import java.io.File;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeModel;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/// Loads the whole class path a second time, rewritten, and runs the simulator's command from it.
final class Launcher extends URLClassLoader {

    private static final String MUTANT = "mutant/";

    private final Rules rules = new Rules();

    /// The classes that loaded code catches, until they are loaded too. Guarded by `this`, like the
    /// next field.
    private final ArrayDeque<String> caught = new ArrayDeque<>();

    private int depth;

    private Launcher(List<URL> path) {
        super(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    static void main(String[] arguments) throws IOException, ReflectiveOperationException {
        // The command may compile a planted bug into this folder, before it loads the product.
        var path =
                new ArrayList<>(List.of(Files.createDirectories(Path.of(MUTANT)).toUri().toURL()));
        for (var entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            path.add(Path.of(entry).toUri().toURL());
        }
        var loader = new Launcher(path);
        Thread.currentThread().setContextClassLoader(loader);
        loader.loadClass("dev.mainstay.simulator.run.SimulateCommand")
                .getMethod("run", String[].class, Path.class)
                .invoke(null, arguments, Path.of(MUTANT));
    }

    @Override
    protected synchronized Class<?> findClass(String name) throws ClassNotFoundException {
        depth++;
        try {
            var defined = define(name);
            // A superclass may catch the very class whose definition is loading it.
            while (depth == 1 && !caught.isEmpty()) {
                loadCaught(caught.remove());
            }
            return defined;
        } finally {
            depth--;
        }
    }

    /// Loads a caught class early, as the verifier would if it were on. Code that is compiled
    /// before the class is loaded can let an exception pass its `catch`.
    private void loadCaught(String name) {
        try {
            var _ = Class.forName(name, false, this);
        } catch (ClassNotFoundException | NoClassDefFoundError _) {
            // The class belongs to an optional library.
        }
    }

    private Class<?> define(String name) throws ClassNotFoundException {
        var url = findResource(name.replace('.', '/') + ".class");
        if (url == null) {
            throw new ClassNotFoundException(name);
        }
        try (var in = url.openStream()) {
            var original = in.readAllBytes();
            var bytes = ClassRewriter.rewrite(rules, original).orElse(original);
            for (var method : ClassFile.of().parse(bytes).methods()) {
                for (var handler :
                        method.code().map(CodeModel::exceptionHandlers).orElse(List.of())) {
                    handler.catchType()
                            .ifPresent(type -> caught.add(type.asInternalName().replace('/', '.')));
                }
            }
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }
}
