package io.spillway.appliance.command;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

import io.spillway.cli.access.AccountCommand;
import io.spillway.cli.access.AdminKeyCommand;
import io.spillway.cli.access.AuditLogCommand;
import io.spillway.cli.access.IdentityCommand;
import io.spillway.cli.access.KeyCommand;
import io.spillway.cli.access.MasterKeyCommand;
import io.spillway.cli.access.NamespacesCommand;
import io.spillway.cli.cluster.AlertCommand;
import io.spillway.cli.cluster.ClusterCommand;
import io.spillway.cli.cluster.LeftBehindCommand;
import io.spillway.cli.cluster.NodeCommand;
import io.spillway.cli.cluster.SiteCommand;
import io.spillway.cli.cluster.SiteSettingsCommand;
import io.spillway.cli.cluster.StatsCommand;
import io.spillway.cli.cluster.StatusCommand;
import io.spillway.cli.cluster.UpgradeCommand;
import io.spillway.cli.cluster.VolumeCommand;
import io.spillway.cli.config.ConfigCommand;
import io.spillway.cli.data.AccessCommand;
import io.spillway.cli.data.BucketCommand;
import io.spillway.cli.data.ExpiredCommand;
import io.spillway.cli.data.ExplainCommand;
import io.spillway.cli.data.FunctionCommand;
import io.spillway.cli.data.InsightsCommand;
import io.spillway.cli.data.LinkCommand;
import io.spillway.cli.data.LostCommand;
import io.spillway.cli.data.RecallCommand;
import io.spillway.cli.data.SalvageCommand;
import io.spillway.cli.data.SearchCommand;
import io.spillway.cli.data.UsageCommand;
import io.spillway.cli.data.WebhookCommand;
import io.spillway.cli.job.ActivityCommand;
import io.spillway.cli.job.CatchUpCommand;
import io.spillway.cli.job.JobCommand;
import io.spillway.cli.job.LedgerCommand;
import io.spillway.cli.job.SourceCommand;
import io.spillway.cli.protect.HistoryCommand;
import io.spillway.cli.protect.LaterWritesCommand;
import io.spillway.cli.protect.ProtectionCommand;
import io.spillway.cli.protect.RecoveryTestCommand;
import io.spillway.cli.protect.RollbackCommand;
import io.spillway.cli.text.Paragraph;
import io.spillway.cli.tiering.BackupCommand;
import io.spillway.cli.tiering.BranchCommand;
import io.spillway.cli.tiering.CacheCommand;
import io.spillway.cli.tiering.DetachCommand;
import io.spillway.cli.tiering.OutlookCommand;
import io.spillway.cli.tiering.PolicyCheckCommand;
import io.spillway.cli.tiering.PolicyCommand;
import io.spillway.cli.tiering.PolicyConvertCommand;
import io.spillway.cli.tiering.PolicyPlanCommand;
import io.spillway.cli.tiering.PolicyRollbackCommand;
import io.spillway.cli.tiering.PolicyRunCommand;
import io.spillway.cli.tiering.PolicySuggestCommand;
import io.spillway.cli.tiering.TargetAuditCommand;
import io.spillway.cli.tiering.TargetCommand;
import io.spillway.cli.tiering.TargetProbeCommand;
import io.spillway.functions.runtime.ModuleCheck;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * Where each command stands: a noun, then a verb. What Spillway holds is created and deleted; what exists outside it,
 * such as a target or a node, is added and removed.
 */
final class CommandTree {
    private static final List<HelpSection> SECTIONS = List.of(
            new HelpSection("Run", List.of(
                    new Branch("serve", ServeCommand::new),
                    new Branch("status", StatusCommand::new),
                    new Branch("job", JobCommand::new,
                            new Branch("activity", ActivityCommand::new)),
                    new Branch("alert", AlertCommand::new),
                    new Branch("config", ConfigCommand::new),
                    new Branch("completion", CompletionCommand::new))),
            new HelpSection("Data", List.of(
                    new Branch("bucket", BucketCommand::new,
                            new Branch("usage", UsageCommand::new),
                            new Branch("insights", InsightsCommand::new),
                            new Branch("access", AccessCommand::new),
                            new Branch("import", ImportCommand::new),
                            new Branch("offload", OffloadCommand::new),
                            new Branch("source", SourceCommand::new),
                            new Branch("export", ExportCommand::new),
                            new Branch("free-source", FreeSourceCommand::new),
                            new Branch("put-back", PutBackCommand::new),
                            new Branch("ledger", LedgerCommand::new),
                            new Branch("mount", MountCommand::new),
                            new Branch("protection", ProtectionCommand::new),
                            new Branch("history", HistoryCommand::new),
                            new Branch("later-writes", LaterWritesCommand::new),
                            new Branch("rollback", RollbackCommand::new),
                            new Branch("salvage", SalvageCommand::new)),
                    new Branch("object", ObjectNoun::new,
                            new Branch("explain", ExplainCommand::new),
                            new Branch("search", SearchCommand::new),
                            new Branch("recall", RecallCommand::new),
                            new Branch("link", LinkCommand::new),
                            new Branch("expired", ExpiredCommand::new),
                            new Branch("lost", LostCommand::new)),
                    new Branch("function", () -> new FunctionCommand(ModuleCheck.MAX_BYTES)),
                    new Branch("webhook", WebhookCommand::new))),
            new HelpSection("Tiering and disaster recovery", List.of(
                    new Branch("target", TargetCommand::new,
                            new Branch("audit", TargetAuditCommand::new),
                            new Branch("detach", DetachCommand::new),
                            new Branch("probe", TargetProbeCommand::new),
                            new Branch("extract", PackExtractCommand::new),
                            new Branch("prices", PricesCommand::new),
                            new Branch("cache", CacheCommand::new)),
                    new Branch("policy", PolicyCommand::new,
                            new Branch("survey", PolicySurveyCommand::new),
                            new Branch("check", PolicyCheckCommand::new),
                            new Branch("plan", PolicyPlanCommand::new),
                            new Branch("test", PolicyTestCommand::new),
                            new Branch("simulate", PolicySimulateCommand::new),
                            new Branch("diff", PolicyDiffCommand::new),
                            new Branch("convert", PolicyConvertCommand::new),
                            new Branch("suggest", PolicySuggestCommand::new),
                            new Branch("rollback", PolicyRollbackCommand::new),
                            new Branch("run", PolicyRunCommand::new),
                            new Branch("outlook", OutlookCommand::new)),
                    new Branch("backup", BackupNoun::new,
                            new Branch("create", BackupCommand::new),
                            new Branch("list", BackupListCommand::new),
                            new Branch("test", RecoveryTestCommand::new),
                            new Branch("report", RecoveryReportCommand::new),
                            new Branch("export", BackupExportCommand::new),
                            new Branch("branch", BranchCommand::new),
                            new Branch("restore", RestoreCommand::new)),

                    new Branch("site", SiteCommand::new,
                            new Branch("catch-up", CatchUpCommand::new),
                            new Branch("divergent", LeftBehindCommand::new),
                            new Branch("settings", SiteSettingsCommand::new),
                            new Branch("launch", RentedSiteCommands.LaunchCommand::new),
                            new Branch("start", RentedSiteCommands.StartCommand::new),
                            new Branch("stop", RentedSiteCommands.StopCommand::new),
                            new Branch("terminate", RentedSiteCommands.TerminateCommand::new)))),
            new HelpSection("Tenants and access", List.of(
                    new Branch("namespace", NamespacesCommand::new),
                    new Branch("account", AccountCommand::new,
                            new Branch("identity", IdentityCommand::new)),
                    new Branch("key", KeyCommand::new,
                            new Branch("admin", AdminKeyCommand::new),
                            new Branch("recovery", RecoveryCommand::new),
                            new Branch("master", MasterKeyCommand::new)))),
            new HelpSection("Machines", List.of(
                    new Branch("cluster", ClusterCommand::new,
                            new Branch("audit", AuditLogCommand::new),
                            new Branch("recover", RecoverCommand::new),
                            new Branch("stats", StatsCommand::new),
                            new Branch("upgrade", UpgradeCommand::new)),
                    new Branch("node", NodeCommand::new,
                            new Branch("init", InitCommand::new),
                            new Branch("doctor", DoctorCommand::new),
                            new Branch("folder", FolderCommand::new),
                            new Branch("version", SpillwayCommand.VersionCommand::new)),
                    new Branch("volume", VolumeCommand::new))));

    private record HelpSection(String title, List<Branch> nouns) {}

    /** A command, and those below it that have classes of their own. */
    private record Branch(String name, Supplier<Object> command, List<Branch> below) {
        Branch(String name, Supplier<Object> command, Branch... below) {
            this(name, command, List.of(below));
        }
    }

    @Command(name = "object", description = "Finds, explains, recalls and restores objects.", footer = {"%nExample:",
            "  spillway object explain photos/beach.jpg"})
    private static final class ObjectNoun {}

    @Command(name = "backup", description = "Backs up metadata, and rebuilds a lost appliance.", footer = {"%nExample:",
            "  spillway backup create --to archive"})
    private static final class BackupNoun {}

    private CommandTree() {}

    /**
     * Adds the commands that these words need, because making all takes longer than most of them run. Without words,
     * adds all.
     */
    static void addTo(CommandLine root, List<String> words) {
        List<Branch> nouns = SECTIONS.stream().flatMap(section -> section.nouns.stream()).toList();
        add(root, nouns, words);
        root.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, CommandTree::groupedHelp);
    }

    private static void add(CommandLine parent, List<Branch> branches, List<String> words) {
        Optional<Branch> wanted = findBranch(branches, words);
        for (Branch branch : wanted.map(List::of).orElse(branches)) {
            CommandLine command = new CommandLine(branch.command.get());
            parent.addSubcommand(command);
            List<String> rest = wanted.isPresent() ? words.subList(1, words.size()) : List.of();
            if (rest.isEmpty() || !command.getSubcommands().containsKey(rest.getFirst())) {
                add(command, branch.below, rest);
            }
        }
    }

    private static Optional<Branch> findBranch(List<Branch> branches, List<String> words) {
        return branches.stream().filter(branch -> !words.isEmpty() && branch.name.equals(words.getFirst())).findFirst();
    }

    private static String groupedHelp(CommandLine.Help help) {
        StringBuilder text = new StringBuilder();
        for (HelpSection section : SECTIONS) {
            text.append("\n ").append(section.title).append('\n');
            section.nouns.forEach(noun -> Optional.ofNullable(help.subcommands().get(noun.name))
                    .ifPresent(command -> text.append(Paragraph.of("  %-12s".formatted(noun.name),
                            command.commandSpec().usageMessage().description()[0]))));
        }
        return text.toString();
    }
}
