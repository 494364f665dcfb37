package dev.mainstay.simulator.rewrite;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Loads the whole class path a second time, rewritten, and runs the simulator's command from it.
final class Launcher extends URLClassLoader {

    private static final String MUTANT = "mutant/";

    private final Rules rules = new Rules();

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
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        var url = findResource(name.replace('.', '/') + ".class");
        if (url == null) {
            throw new ClassNotFoundException(name);
        }
        try (var in = url.openStream()) {
            var original = in.readAllBytes();
            var bytes = ClassRewriter.rewrite(rules, original).orElse(original);
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }
}
