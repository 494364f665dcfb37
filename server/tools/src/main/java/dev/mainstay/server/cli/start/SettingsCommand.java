package dev.mainstay.server.cli.start;

import dev.mainstay.server.cli.terminal.Terminal;
import dev.mainstay.server.config.NodeSetting;
import dev.mainstay.server.config.NodeSettings;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Prints all configuration settings.
@Command(
        name = "settings",
        mixinStandardHelpOptions = true,
        description =
                "Prints every setting of node.conf with its type, default," + " range and meaning.")
public final class SettingsCommand implements Callable<Integer> {

    @Option(names = "--conf", description = "Print a configuration file that sets the defaults.")
    private boolean asFile;

    @Override
    public Integer call() {
        for (var setting : NodeSettings.all().values()) {
            Terminal.print(asFile ? line(setting) : row(setting));
        }
        if (!asFile) {
            Terminal.print(
                    "A duration or size other than 0 needs its unit. MB is the same as MiB.");
        }
        return 0;
    }

    public static String row(NodeSetting setting) {
        return "%-29s %-8s  default: %s%n    %s%n    range: %s"
                .formatted(
                        setting.key(),
                        setting.type(),
                        setting.shownDefault(),
                        setting.description(),
                        setting.range());
    }

    private static String line(NodeSetting setting) {
        var standard = setting.defaultValue();
        return "# %s%n# %s, %s%n%s = %s%n"
                .formatted(
                        setting.description(),
                        setting.type(),
                        setting.range(),
                        (standard == null ? "# " : "") + setting.key(),
                        standard == null ? setting.shownDefault() : '"' + standard + '"');
    }
}
