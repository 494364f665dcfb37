package dev.mainstay.jepsen.mutant;

import dev.mainstay.client.jdbc.MainstayDriver;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Driver;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/// The mutants of one checkout: found, and compiled into a directory of classes that goes first on
/// the class path of a node. Compiling takes about two seconds on the caller's thread.
public final class Mutants {

    private static final Path JARS = Path.of("server", "target");
    private static final Path LIBRARIES = Path.of("server", "target", "lib");

    private final Path home = Path.of(System.getProperty("mainstay.home", "")).toAbsolutePath();
    private final List<String> folders;

    private Mutants(String... folders) {
        this.folders = List.of(folders);
    }

    /// Returns the mutants of the checkout that the property `mainstay.home` names.
    public static Mutants ofCheckout() {
        return new Mutants("jepsen/src/mutants");
    }

    /// Compiles a mutant for the simulator. Returns the reason if it cannot, else the empty string.
    public static String plant(String name, Path into) throws IOException {
        var mutants = ofCheckout().withSimulated();
        try {
            mutants.compile(
                    mutants.find(name)
                            .orElseThrow(
                                    () -> new CannotPlantException("there is no mutant " + name)),
                    into);
            return "";
        } catch (CannotPlantException e) {
            return String.valueOf(e.getMessage());
        }
    }

    /// Returns these mutants, and those that only the simulator is expected to convict.
    Mutants withSimulated() {
        return new Mutants(folders.getFirst(), "jepsen/simulator/mutants");
    }

    /// Returns all mutants sorted by name; none in a release, which has no checkout.
    public List<PlantedBug> all() throws IOException, CannotPlantException {
        var mutants = new ArrayList<PlantedBug>();
        for (var folder : folders) {
            for (var file : list(home.resolve(folder), MutantFile.SUFFIX)) {
                mutants.add(MutantFile.read(file));
            }
        }
        return List.copyOf(mutants);
    }

    public Optional<PlantedBug> find(String name) throws IOException, CannotPlantException {
        return all().stream().filter(mutant -> mutant.name().equals(name)).findFirst();
    }

    /// Compiles the edited classes of a mutant into `into`, against the jars that `bin/mainstay`
    /// has built, which must be those of the present sources.
    public void compile(PlantedBug mutant, Path into) throws IOException, CannotPlantException {
        var jars = new ArrayList<Path>();
        if (mutant.isInDriver()) {
            jars.addAll(ownClassPath());
        } else {
            jars.addAll(list(home.resolve(JARS), ".jar"));
            jars.addAll(list(home.resolve(LIBRARIES), ".jar"));
        }
        if (jars.isEmpty()) {
            throw new CannotPlantException(
                    "no jars in " + home.resolve(JARS) + ": bin/mainstay builds them");
        }
        var sources = new ArrayList<Source>();
        edited(mutant).forEach((file, text) -> sources.add(new Source(file, text)));
        Files.createDirectories(into);
        compile(mutant, sources, jars, into);
    }

    /// Loads a second copy of the JDBC driver, with the classes that [#compile] has written. The
    /// copy gets its own pgjdbc, which looks up classes of the driver by name.
    public static Driver loadDriver(Path classes) throws IOException {
        var urls = new ArrayList<>(List.of(classes.toUri().toURL()));
        for (var entry : ownClassPath()) {
            urls.add(entry.toUri().toURL());
        }
        var loader =
                new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
        try {
            return loader.loadClass(MainstayDriver.class.getName())
                    .asSubclass(Driver.class)
                    .getConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IOException("cannot load the driver from " + classes, e);
        }
    }

    private static List<Path> ownClassPath() {
        return Arrays.stream(System.getProperty("java.class.path").split(":", -1))
                .map(Path::of)
                .toList();
    }

    /// Returns the edited text of each source that the mutant touches, by its path in the checkout.
    Map<String, String> edited(PlantedBug mutant) throws IOException, CannotPlantException {
        var sources = new LinkedHashMap<String, String>();
        for (var edit : mutant.edits()) {
            var source = sources.get(edit.file());
            if (source == null) {
                source = read(mutant, edit);
            }
            try {
                sources.put(edit.file(), edit.applyTo(source));
            } catch (CannotPlantException e) {
                throw cannot(mutant, String.valueOf(e.getMessage()));
            }
        }
        return sources;
    }

    private String read(PlantedBug mutant, Edit edit) throws IOException, CannotPlantException {
        var file = home.resolve(edit.file());
        if (!Files.isRegularFile(file)) {
            throw cannot(mutant, "there is no " + file);
        }
        return Files.readString(file);
    }

    private static void compile(PlantedBug mutant, List<Source> sources, List<Path> jars, Path into)
            throws IOException, CannotPlantException {
        var javac = ToolProvider.getSystemJavaCompiler();
        if (javac == null) {
            throw cannot(mutant, "needs a JDK: this Java has no compiler");
        }
        try (var files = javac.getStandardFileManager(null, null, null)) {
            var complaints = new StringWriter();
            var options =
                    List.of(
                            "-classpath",
                            String.join(":", jars.stream().map(Path::toString).toList()),
                            "-d",
                            into.toString(),
                            "-proc:none",
                            "-implicit:none",
                            "-Xlint:none");
            if (!javac.getTask(complaints, files, null, options, null, sources).call()) {
                throw cannot(mutant, "does not compile:\n" + complaints);
            }
        }
    }

    private static CannotPlantException cannot(PlantedBug mutant, String why) {
        return new CannotPlantException("mutant " + mutant.name() + ": " + why);
    }

    private static List<Path> list(Path folder, String suffix) throws IOException {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (var files = Files.list(folder)) {
            return files.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
        }
    }

    /// An in-memory source file.
    private static final class Source extends SimpleJavaFileObject {

        private final String text;

        Source(String file, String text) {
            super(URI.create("edited:///" + file), Kind.SOURCE);
            this.text = text;
        }

        @Override
        public CharSequence getCharContent(boolean ignoresEncodingErrors) {
            return text;
        }
    }
}
