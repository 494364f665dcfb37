package dev.mainstay.jepsen.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Checks the structure of the manual, without a cluster.
class ManualLinksTest {

    private static final Pattern LINK = Pattern.compile("]\\((?!https?:)([^)#]*)#?([^)]*)\\)");

    @Test
    void everyLink_leadsToAFile_andToAHeadingInIt() throws IOException {
        var broken = new ArrayList<String>();
        for (var name :
                Stream.concat(ManualPage.names().stream(), Stream.of("CHANGELOG.md")).toList()) {
            var page = ManualPage.CHECKOUT.resolve(name);
            for (var link : LINK.matcher(ManualPage.read(name).prose()).results().toList()) {
                var file =
                        link.group(1).isEmpty()
                                ? page
                                : page.resolveSibling(link.group(1)).normalize();
                // The package carries docs/ and the changelog, and nothing else of the checkout.
                boolean isPackaged =
                        name.equals("README.md")
                                || file.endsWith("CHANGELOG.md")
                                || file.startsWith(ManualPage.CHECKOUT.resolve("docs"));
                if (!isPackaged
                        || !Files.exists(file)
                        || !(link.group(2).isEmpty() || anchors(file).contains(link.group(2)))) {
                    broken.add(name + ": " + link.group());
                }
            }
        }
        assertThat(broken).isEmpty();
    }

    @Test
    void theIndex_linksToEveryPage() throws IOException {
        var index = ManualPage.read("docs/README.md").text();
        assertThat(ManualPage.names())
                .filteredOn(name -> !name.endsWith("README.md"))
                .allMatch(name -> index.contains("(" + name.substring("docs/".length()) + ")"));
    }

    @Test
    void everyBlock_isRun_butForAFewThatAreMarked() throws IOException {
        var reasons = new ArrayList<String>();
        for (var name : ManualPage.names()) {
            var page = ManualPage.read(name);
            // Fails for a block that is neither run nor marked.
            var _ = page.steps();
            page.text()
                    .lines()
                    .filter(line -> line.startsWith("<!-- not run"))
                    .forEach(reasons::add);
        }
        assertThat(reasons).hasSizeLessThan(8);
    }

    /// Returns the anchors of the file's headings, as GitHub makes them.
    private static List<String> anchors(Path file) throws IOException {
        return ManualPage.read(file.toString())
                .prose()
                .lines()
                .filter(line -> line.startsWith("#"))
                .map(line ->
                        line.toLowerCase(Locale.ROOT)
                                .replaceAll("^#+ |[^\\w -]", "")
                                .replace(' ', '-'))
                .toList();
    }
}
