package io.spillway.cli.cluster;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.Call;
import io.spillway.admin.SiteAnswer;
import io.spillway.admin.SiteAnswer.SiteSettingsAnswer;
import io.spillway.admin.call.SiteCalls;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ApplianceOptions;
import io.spillway.cli.common.Confirmation;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cluster.api.verdict.SiteClaims;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "settings", description = {"Shows and resolves differences between the settings of the two sites.",
        "The secondary receives accounts, keys, policies, targets, webhooks and alert channels. What you configure"
                + " there yourself stays and wins."},
        footer = {
                "%nExamples:", "  spillway site settings list", "  spillway site settings credentials share"})
public final class SiteSettingsCommand extends ConsoleCommand {
    /** The option and prompt for sharing target credentials, used by every command that pairs sites. */
    public static final class Consent {
        @Option(names = "--share-credentials", negatable = true,
                description = "Replicate the credentials of targets, so that a promoted site continues tiering. Asks"
                        + " on a terminal; otherwise the default is no.")
        private @Nullable Boolean share;

        public boolean isGiven(boolean mayAsk) {
            return share != null
                    ? share
                    : mayAsk && Confirmation.askYesNo(
                            "With the credentials of your targets, the secondary continues tiering after a failover."
                                    + " Anyone who controls that site could then also change what is in the targets.",
                            "Share them? [y/N] ");
        }
    }

    @Command(description = "Lists the settings that differ between the primary and the secondary.", footer = {
            "%nExample:", "  spillway site settings list"})
    int list(@Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return answer.show(appliance, SiteCalls.settings(true), SiteSettingsCommand::format);
    }

    @Command(description = {"Gives both sites one site's version of a setting. Run it at the primary.",
            "If that site lacks the setting, it is removed at the other."},
            footer = {
                    "%nExample:", "  spillway site settings resolve policies/archive --keep primary"})
    int resolve(
            @Parameters(paramLabel = "SETTING",
                    description = "As \"spillway site settings list\" names it.") String setting,
            @Option(names = "--keep", required = true, paramLabel = "SITE",
                    description = "primary or secondary, by the current roles.") String keep,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return change(appliance, answer, SiteCalls.resolve(setting, keep));
    }

    @Command(description = {"Starts or ends the replication of target credentials. Run it at the primary.",
            "When it ends, the secondary deletes those that it has received, except for targets that it has owned."},
            footer = {
                    "%nExample:", "  spillway site settings credentials share"})
    int credentials(@Parameters(paramLabel = "CHOICE", description = "share or withhold") String choice,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        if (!List.of("share", "withhold").contains(choice)) {
            throw new RefusedException("there is no choice \"" + choice + "\"; write share or withhold");
        }
        return change(appliance, answer, SiteCalls.shareCredentials(choice.equals("share")));
    }

    private static int change(ApplianceOptions appliance, AnswerOptions answer, Call<SiteSettingsAnswer> call)
            throws Exception {
        try (AdminClient client = appliance.connect()) {
            String changed = client.json(call);
            answer.print(changed, SiteSettingsAnswer.class, SiteSettingsCommand::format);
            return answer.conclude(SiteClaims.SETTING_CHANGED,
                    AdminClient.read(changed, SiteSettingsAnswer.class).assessment());
        }
    }

    private static String format(SiteSettingsAnswer settings) {
        return (settings.differences().isEmpty()
                ? "no setting is known to differ\n"
                : formatDifferences(settings.differences().stream()))
                + credentials(settings.sharesCredentials()) + formatWarnings(settings);
    }

    static String credentials(boolean shared) {
        return shared
                ? "target credentials are replicated\n"
                : "target credentials are not replicated; to change that, run at the primary: spillway site settings"
                        + " credentials share\n";
    }

    private static String formatDifferences(Stream<SiteAnswer.DifferenceAnswer> differences) {
        return differences.map(difference -> (difference.blocking() ? "problem: " : "") + difference.setting() + ": "
                + difference.reason() + "\n").collect(Collectors.joining());
    }

    private static String formatWarnings(SiteSettingsAnswer settings) {
        return settings.notes().stream().map(note -> "warning: " + note + "\n").collect(Collectors.joining());
    }

    /** Returns the warnings about target ownership to print after a promotion. */
    static String targetWarnings(AdminClient client) throws UnreachableException {
        return fetchLastComparison(client).map(SiteSettingsCommand::formatWarnings).orElse("");
    }

    private static Optional<SiteSettingsAnswer> fetchLastComparison(AdminClient client) throws UnreachableException {
        try {
            return Optional.of(client.call(SiteCalls.settings(false)));
        } catch (RefusedException _) {
            // The site is not paired.
            return Optional.empty();
        }
    }
}
