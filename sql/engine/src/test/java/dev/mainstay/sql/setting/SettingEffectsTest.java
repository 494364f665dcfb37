package dev.mainstay.sql.setting;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.setting.SettingEffects.Effect;
import dev.mainstay.sql.setting.SettingEffects.Harmless;
import dev.mainstay.sql.setting.SettingEffects.Limited;
import dev.mainstay.sql.setting.SettingEffects.Obeyed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// The table of effects has every setting, and agrees with the code and the manual.
class SettingEffectsTest {

    private final Map<String, Effect> table = SettingEffects.table();

    private List<String> names(Class<? extends Effect> kind) {
        return table.keySet().stream().filter(name -> kind.isInstance(table.get(name))).toList();
    }

    @Test
    void everySettingThatTakesAValue_hasAnEffectInTheTable() {
        var settable =
                SettingList.shown().stream()
                        .filter(setting ->
                                setting.isSetByAlterSystem()
                                        || setting.context() == Setting.Context.USER
                                        || setting.context() == Setting.Context.SUPERUSER_BACKEND)
                        .map(Setting::name)
                        .filter(name -> !name.startsWith("ha."));
        assertThat(settable).isSubsetOf(table.keySet());
        assertThat(table.keySet()).allMatch(name -> SettingList.find(name) != null);
    }

    @Test
    void anObeyedSetting_isReadByTheCode_andAHarmlessOneIsNot() throws IOException {
        var code = sources("..") + sources("../../server");
        assertThat(names(Obeyed.class)).allMatch(name -> code.contains('"' + name + '"'));
        assertThat(SettingList.shown())
                .map(Setting::name)
                .filteredOn(name -> name.startsWith("ha."))
                .allMatch(name -> code.contains('"' + name + '"'));
        var read =
                Pattern.compile(
                        "(?:isOn|isEnabled|penalty|number|getCached|setting)\\(\"([\\w.]+)\"");
        assertThat(read.matcher(code).results().map(found -> found.group(1)))
                .contains("enable_indexscan")
                .doesNotContainAnyElementsOf(names(Harmless.class));
    }

    @Test
    void aLimitedSetting_beginsWithAValueThatWorks() {
        table.forEach((name, effect) -> {
            if (effect instanceof Limited(var values)) {
                assertThat(values).as(name).contains(SettingRules.value(name, Map.of()));
            }
        });
    }

    @Test
    void theManual_listsEverySettingThatIsNotObeyed_inItsSection() throws IOException {
        var manual = Files.readString(Path.of("../../docs/reference/settings.md"));
        int harmless = manual.indexOf("### Without effect");
        assertListed(Limited.class, manual.substring(manual.indexOf("### Limited"), harmless));
        assertListed(Harmless.class, manual.substring(harmless));
    }

    private void assertListed(Class<? extends Effect> kind, String section) {
        var listed =
                Pattern.compile("`([a-z0-9_.*]+)`")
                        .matcher(section)
                        .results()
                        .map(found -> found.group(1).replace("*", ".*"))
                        .toList();
        assertThat(names(kind)).allMatch(name -> listed.stream().anyMatch(name::matches));
    }

    private static String sources(String folder) throws IOException {
        var text = new StringBuilder();
        try (var files = Files.walk(Path.of(folder))) {
            for (var file : files.filter(Files::isRegularFile).toList()) {
                if (file.toString().contains("src/main/java")
                        && !file.endsWith("SettingEffects.java")) {
                    text.append(Files.readString(file));
                }
            }
        }
        return text.toString();
    }
}
