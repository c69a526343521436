package io.spillway.appliance.command;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.SiteAnswer;
import io.spillway.admin.SiteAnswer.BucketAnswer;
import io.spillway.admin.call.ClusterCalls;
import io.spillway.admin.call.NamespaceCalls;
import io.spillway.admin.call.SiteCalls;
import io.spillway.cli.cluster.SiteCommand;
import io.spillway.cli.cluster.SiteSettingsCommand;
import io.spillway.cli.common.ApplianceOptions;
import io.spillway.cli.common.Confirmation;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.common.ExitCode;
import io.spillway.cli.common.Verdict;
import io.spillway.cli.common.Waiting;
import io.spillway.cli.text.Progress;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.machine.RentedMachines.Machine;
import io.spillway.cloud.api.machine.RentedMachines.Size;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.api.verdict.CommandClaims;
import io.spillway.cluster.api.verdict.SiteClaims;
import io.spillway.replication.provision.ProvisioningException;
import io.spillway.replication.provision.SiteInstance;
import io.spillway.replication.site.SiteContext;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Commands that run the secondary site on a cloud instance. They call the provider with the user's credentials, so the
 * appliance needs no permission to launch instances.
 */
final class RentedSiteCommands {
    /** How long a launch waits for the initial replication. */
    private static final Duration INITIAL_SYNC_TIMEOUT = Duration.ofMinutes(15);

    private RentedSiteCommands() {}

    /** The options that identify a site and its cloud instance. */
    static final class InstanceOptions {
        @Parameters(index = "0", paramLabel = "NAME", description = "The site's name: 1 to 63 letters, digits, - and _")
        private String name = "";

        @Option(names = "--provider", paramLabel = "CLOUD", defaultValue = "ec2",
                description = "The cloud provider: ec2 (Amazon EC2).")
        private String provider = "";

        @Option(names = "--region", paramLabel = "REGION",
                description = "The region, such as eu-west-1 (default: the one configured for the provider's tools).")
        private Optional<String> region = Optional.empty();

        @Mixin
        private ApplianceOptions appliance = new ApplianceOptions();

        @Spec(Spec.Target.MIXEE)
        private CommandSpec spec = CommandSpec.create();

        private interface Work {
            void with(AdminClient appliance, SiteInstance instance, Progress progress) throws Exception;
        }

        private void requireName() throws RefusedException {
            if (!name.matches("[A-Za-z0-9][A-Za-z0-9_-]{0,62}")) {
                throw new RefusedException(
                        "\"" + name
                                + "\" is not a valid site name; write 1 to 63 letters, digits, - and _, a letter or"
                                + " digit first");
            }
        }

        /** Runs an action with the admin client and the instance. Cloud failures are reported like API errors. */
        private int run(Work work) throws Exception {
            requireName();
            try (AdminClient client = appliance.connect();
                    Progress progress = new Progress(spec.commandLine().getErr());
                    SiteInstance instance = new SiteInstance(name, provider, region,
                            ownerId(client),
                            progress::update)) {
                work.with(client, instance, progress);
                return ExitCode.DONE;
            } catch (CloudException | ProvisioningException e) {
                throw new RefusedException(String.valueOf(e.getMessage()));
            }
        }

    }

    /** Tags the cloud resources. Two namespaces may call their sites the same, and must not find each other's. */
    private static String ownerId(AdminClient appliance) throws UnreachableException, RefusedException {
        String cluster = appliance.call(ClusterCalls.status()).cluster();
        return appliance.namespace().isDefault()
                ? cluster
                : UUID.nameUUIDFromBytes(appliance.namespace().qualify(cluster).getBytes(StandardCharsets.UTF_8))
                        .toString();
    }

    private static String s3Region(AdminClient appliance) throws UnreachableException, RefusedException {
        return appliance.namespace().isDefault()
                ? ""
                : Stream.of(appliance.call(NamespaceCalls.list()))
                        .filter(one -> one.name().equals(appliance.namespace().value()))
                        .findFirst().orElseThrow().region();
    }

    private static boolean hasFirstCopy(SiteAnswer site) {
        return site.heard() != null && site.buckets().stream().allMatch(BucketAnswer::whole);
    }

    private static SiteAnswer fetchSiteStatus(AdminClient appliance) throws UnreachableException, RefusedException {
        return appliance.call(SiteCalls.status());
    }

    @Command(name = "launch", description = {
            "Launches a cloud instance that runs this build as the secondary site.",
            "Shows the cost and asks for confirmation. After a failure, run it again to resume.",
            "Uses the cloud credentials configured for the provider's tools. This site opens all connections"
                    + " between the sites.",
            "With --restore, the instance restores from a target and serves, and no appliance need run here."},
            footer = {
                    "%nExample:",
                    "  spillway site launch cloud --provider ec2 --region eu-west-1 --type t3.large \\",
                    "      --volume 200GB --buckets 'raw-*'",
                    "  spillway site launch rescue --type t3.large --volume 200GB --restore -- \\",
                    "      --from cold --type s3 --bucket my-archive --credentials aws-key \\",
                    "      --recovery-key recovery --master-key master.key"})
    static final class LaunchCommand extends ConsoleCommand implements Callable<Integer> {
        @Mixin
        private SiteSettingsCommand.Consent consent = new SiteSettingsCommand.Consent();

        @Mixin
        private InstanceOptions rented = new InstanceOptions();

        @Option(names = "--type", required = true, paramLabel = "TYPE",
                description = "The instance type, such as t3.large.")
        private String type = "";

        @Option(names = "--volume", required = true, paramLabel = "SIZE",
                description = "The disk size, such as 200GB, for the replicated data and the operating system.")
        private String volume = "";

        @Option(names = "--buckets", paramLabel = "PATTERN",
                description = "The buckets to replicate, as with \"spillway site replicate\".")
        private List<String> patterns = List.of();

        @Option(names = "--from", paramLabel = "ADDRESS",
                description = "This site's source addresses, such as 203.0.113.7/32; all others are blocked (default:"
                        + " detected through the provider).")
        private Optional<String> from = Optional.empty();

        @Option(names = "--package", paramLabel = "FILE",
                description = "The Spillway package to install, such as one for another CPU architecture (default:"
                        + " this build).")
        private Optional<Path> file = Optional.empty();

        @Option(names = "--restore",
                description = "Restore from a target instead of following this site. The options of \"spillway backup"
                        + " restore\" follow after --.")
        private boolean restore;

        @Parameters(index = "1..*", paramLabel = "RESTORE-OPTION",
                description = "With --restore: the target and the key files.")
        private List<String> restoreOptions = new ArrayList<>();

        @Mixin
        private Confirmation confirmation = new Confirmation();

        private Assessment firstCopy = CommandClaims.CHANGE_COMPLETE.assess(Instant.EPOCH);

        @Override
        public Integer call() throws Exception {
            if (restore == restoreOptions.isEmpty() || restore && !patterns.isEmpty()) {
                throw new ParameterException(rented.spec.commandLine(), "write either NAME with --buckets, or NAME"
                        + " with --restore and, after --, the options of \"spillway backup restore\"");
            }
            try {
                patterns.forEach(pattern -> SiteContext.validPattern("--buckets", NamespaceName.local(pattern)));
            } catch (IllegalArgumentException e) {
                throw new RefusedException(String.valueOf(e.getMessage()));
            }
            if (restore) {
                return restore();
            }
            int _ = rented.run((appliance, instance, progress) -> firstCopy = launch(appliance, instance, progress));
            return Verdict.concludeQuietly(firstCopy, spec.commandLine());
        }

        private int restore() throws Exception {
            rented.requireName();
            RemoteRestore wanted = RemoteRestore.of(restoreOptions);
            SiteInstance.Restored restored;
            try (Progress progress = new Progress(err());
                    SiteInstance instance = new SiteInstance(rented.name, rented.provider, rented.region,
                            wanted.cluster().toString(), progress::update)) {
                if (!instance.exists()) {
                    Size size = SiteInstance.size(type, volume);
                    confirmation.require(instance.quote(size) + (wanted.readOnly()
                            ? ""
                            : " It takes over all targets of cluster " + wanted.cluster()
                                    + ": a node of that cluster that still runs can no longer write there."));
                    instance.launch(size, from, file, wanted.order());
                }
                restored = instance.awaitRestore();
            } catch (CloudException | ProvisioningException e) {
                throw new RefusedException(String.valueOf(e.getMessage()));
            }
            out().println("site " + rented.name + " is restored, at " + restored.endpoint() + ". On the instance,"
                    + " /var/log/spillway-restore.log shows what is missing, and /var/lib/spillway/credentials has"
                    + " the new root key");
            return Verdict.concludeQuietly(restored.assessment(), spec.commandLine());
        }

        private Assessment launch(AdminClient appliance, SiteInstance instance, Progress progress) throws Exception {
            SiteAnswer now = fetchSiteStatus(appliance);
            if (now.name() != null && !now.name().equals(rented.name)) {
                throw new RefusedException("this site is already paired with " + now.name()
                        + "; first unpair them with: spillway site remove");
            }
            boolean exists = instance.exists();
            if (now.name() != null && !exists) {
                throw new RefusedException("site " + rented.name + " is already paired, but has no launched instance"
                        + " in this region; to replace it, first run: spillway site remove");
            }
            if (!exists) {
                Size size = SiteInstance.size(type, volume);
                confirmation.require(instance.quote(size));
                instance.launch(size, from, file, appliance.namespace(), s3Region(appliance));
            }
            if (now.name() == null) {
                boolean share = consent.isGiven(!confirmation.isGiven());
                instance.pair((endpoint, token) -> {
                    try {
                        appliance.execute(
                                SiteCalls.add(rented.name, endpoint, token, "primary", share, patterns, Map.of()));
                        return Optional.empty();
                    } catch (RefusedException e) {
                        return Optional.of(String.valueOf(e.getMessage()));
                    }
                });
            }
            instance.cleanUp();
            return awaitInitialReplication(appliance, progress);
        }

        private Assessment awaitInitialReplication(AdminClient appliance, Progress progress) throws Exception {
            if (!patterns.isEmpty()) {
                String ending = SiteCommand.deselectionWarning(appliance, Map.of("patterns", patterns));
                if (!ending.isEmpty()) {
                    confirmation.require(ending);
                }
                appliance.execute(SiteCalls.replicate(patterns));
            }
            progress.close();
            SiteAnswer now = Waiting.until(RentedSiteCommands::hasFirstCopy,
                    Waiting.deadlineNanos(Optional.of(INITIAL_SYNC_TIMEOUT)), fetchSiteStatus(appliance),
                    () -> fetchSiteStatus(appliance),
                    site -> "site " + rented.name + " has "
                            + site.buckets().stream().filter(BucketAnswer::whole).count()
                            + " of " + site.buckets().size() + " buckets",
                    err());
            out().println("site " + rented.name + " is the secondary, at " + now.endpoint() + (now.patterns().isEmpty()
                    ? "; select its buckets with: spillway site replicate --buckets 'raw-*'"
                    : "; see the progress with: spillway site status"));
            return CommandClaims.change(hasFirstCopy(now),
                    "the first copy is still running; follow it with: spillway site status");
        }

    }

    /** Returns the replication status, and fails if the named site is the primary. */
    private static SiteAnswer requireSecondary(AdminClient appliance, String name)
            throws UnreachableException, RefusedException {
        SiteAnswer now = fetchSiteStatus(appliance);
        if (name.equals(now.name()) && now.role() != SiteAnswer.Role.WRITES) {
            throw new RefusedException("site " + name + " is the primary; fail back first with: spillway site promote");
        }
        return now;
    }

    @Command(name = "stop", description = {
            "Stops a launched site's instance. Its disk is kept and still charged.",
            "Changes queue here until it is started again. Refused while that site is the primary."},
            footer = {
                    "%nExample:",
                    "  spillway site stop cloud"})
    static final class StopCommand extends ConsoleCommand implements Callable<Integer> {
        @Mixin
        private InstanceOptions rented = new InstanceOptions();

        @Override
        public Integer call() throws Exception {
            return rented.run((appliance, instance, _) -> {
                SiteAnswer _ = requireSecondary(appliance, rented.name);
                instance.stop();
                out().println(
                        "site " + rented.name + " is stopping; start it again with: spillway site start "
                                + rented.name);
                out().flush();
            });
        }
    }

    @Command(name = "start", description = {
            "Starts a stopped site's instance, and connects to its new address.",
            "Also run it when this site's address changes, to update the instance's firewall."},
            footer = {
                    "%nExample:", "  spillway site start cloud"})
    static final class StartCommand extends ConsoleCommand implements Callable<Integer> {
        @Mixin
        private InstanceOptions rented = new InstanceOptions();

        @Option(names = "--from", paramLabel = "ADDRESS",
                description = "This site's source addresses, such as 203.0.113.7/32 (default: detected through"
                        + " the provider).")
        private Optional<String> from = Optional.empty();

        @Override
        public Integer call() throws Exception {
            return rented.run((appliance, instance, progress) -> {
                if (!rented.name.equals(fetchSiteStatus(appliance).name())) {
                    throw new RefusedException(
                            "site " + rented.name + " has not joined yet; continue with: spillway site launch "
                                    + rented.name);
                }
                String endpoint = instance.start(from);
                appliance.execute(SiteCalls.setEndpoint(endpoint));
                progress.close();
                out().println("site " + rented.name + " runs, at " + endpoint
                        + "; see the progress with: spillway site status");
                out().flush();
            });
        }
    }

    @Command(name = "terminate", description = {
            "Terminates a launched site's instance, deletes its disk and data, and unpairs the sites.",
            "Refused while that site is the primary."}, footer = {"%nExample:", "  spillway site terminate cloud"})
    static final class TerminateCommand extends ConsoleCommand implements Callable<Integer> {
        @Mixin
        private InstanceOptions rented = new InstanceOptions();

        @Mixin
        private Confirmation confirmation = new Confirmation();

        @Override
        public Integer call() throws Exception {
            return rented.run((appliance, instance, progress) -> {
                SiteAnswer now = requireSecondary(appliance, rented.name);
                boolean paired = rented.name.equals(now.name());
                if (paired) {
                    Machine _ = instance.require();
                }
                confirmation.require("The machine of site " + rented.name
                        + " and its disk will be removed, with every copy that is there." + (paired
                                ? " The last contact was at " + now.heard()
                                        + ". If clients wrote there since, those writes are lost."
                                : " It is not this site's secondary.")
                        + SiteCommand.soleCopyWarning(now));
                if (paired) {
                    // Unpair first: if termination fails, a retry still finds the instance, and nothing connects to it
                    // meanwhile.
                    appliance.execute(SiteCalls.remove(SiteClaims.UNPAIRED.acceptableLosses()));
                }
                progress.update("removing the machine");
                instance.terminate();
                progress.close();
                out().println("site " + rented.name + " is gone");
                out().flush();
            });
        }
    }
}
