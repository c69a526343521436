package io.spillway.appliance.command;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.stream.Collectors;

import io.spillway.appliance.text.GeneratedDocument;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ApplianceOptions;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Keeps {@code docs/reference/commands.md} true: it is made of what the commands say of themselves. */
class CommandDocumentTest {
    private static final int WIDTH = 110;

    @Test
    void theDocumentIsTheOneThatTheCommandsMake() throws IOException {
        new GeneratedDocument("commands.md", getClass()).check(_ -> document());
    }

    private static String document() {
        CommandLine common = new CommandLine(new ApplianceOptions()).addMixin("output", new AnswerOptions());
        common.setUsageHelpWidth(WIDTH).getCommandSpec().mixinStandardHelpOptions(true);
        StringBuilder text = new StringBuilder(
                """
                        # Commands

                        Generated from the command help by CommandDocumentTest.

                        ## Common options

                        These options apply wherever a command's usage line lists them, unless the command describes them itself.

                        """)
                .append(block(
                        common.setColorScheme(CommandLine.Help.defaultColorScheme(Ansi.OFF)).getHelp().optionList()));
        PrintWriter nowhere = new PrintWriter(new StringWriter());
        describe(SpillwayCommand.commandLine(nowhere, nowhere),
                common.getCommandSpec().options().stream().map(CommandDocumentTest::helpOf).toList(), text);
        return text.toString();
    }

    /** Usage lines keep every option, because the release compatibility test reads the flags from them. */
    private static void describe(CommandLine command, List<String> common, StringBuilder text) {
        command.setUsageHelpWidth(WIDTH);
        List<OptionSpec> own = command.getCommandSpec().options().stream()
                .filter(option -> !option.hidden() && !common.contains(helpOf(option))).toList();
        command.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_OPTION_LIST,
                help -> help.optionListExcludingGroups(own) + help.optionListGroupSections());
        text.append("\n## ").append(command.getCommandSpec().qualifiedName()).append("\n\n")
                .append(block(command.getUsageMessage(Ansi.OFF)));
        command.getSubcommands().values().stream().distinct()
                .filter(sub -> !sub.getCommandSpec().usageMessage().hidden())
                .forEach(sub -> describe(sub, common, text));
    }

    private static String helpOf(OptionSpec option) {
        return option.longestName() + " " + String.join(" ", option.description());
    }

    private static String block(String help) {
        return help.lines().map(String::stripTrailing).collect(Collectors.joining("\n", "```text\n", "\n```\n"));
    }
}
