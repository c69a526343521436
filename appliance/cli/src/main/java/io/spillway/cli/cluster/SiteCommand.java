package io.spillway.cli.cluster;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.NewerBackupsAnswer;
import io.spillway.admin.SiteAnswer;
import io.spillway.admin.SiteAnswer.BucketAnswer;
import io.spillway.admin.SiteAnswer.DrillAnswer;
import io.spillway.admin.SiteAnswer.ProofAnswer;
import io.spillway.admin.SiteAnswer.Role;
import io.spillway.admin.call.ClusterCalls;
import io.spillway.admin.call.SiteCalls;
import io.spillway.cli.common.AcceptedLosses;
import io.spillway.cli.common.ActivityWatch;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ApplianceOptions;
import io.spillway.cli.common.Confirmation;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.common.DepthOption;
import io.spillway.cli.common.ExitCode;
import io.spillway.cli.text.Paragraph;
import io.spillway.cli.text.TextTable;
import io.spillway.cluster.api.name.Shell;
import io.spillway.cluster.api.verdict.Depth;
import io.spillway.cluster.api.verdict.SiteClaims;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "site", description = {"Manages asynchronous replication to a second site.",
        "Clients write to the primary and can read from both sites. Failover is manual: see \"spillway"
                + " site promote\"."},
        footer = {
                "%nExamples:", "  spillway site invite                    (on the future secondary)",
                "  spillway site add cloud --endpoint https://b.example.com:9320 --invitation ABCDE-...",
                "  spillway site replicate --buckets 'raw-*'", "  spillway site status"})
public final class SiteCommand extends ConsoleCommand {
    private static final int MAX_NAMES_SHOWN = 10;
    private static final String TARGET_TAKEOVER_NOTICE = " This site takes over the other's targets.";

    @Command(name = "invite", description = {
            "Prepares this appliance to become a secondary site. It must have no buckets.",
            "Prints a single-use invitation, valid for an hour. After pairing, this site uses the primary's"
                    + " access keys."},
            footer = {
                    "%nExample:", "  spillway site invite"})
    int invite(
            @Option(names = "--invitation", paramLabel = "TOKEN",
                    description = "Use this token, which the other site knows already;"
                            + " at least 20 characters.") @Nullable String token,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        try (AdminClient client = appliance.connect()) {
            URI here = advertisedEndpoint(client.call(ClusterCalls.status()).s3());
            boolean local = resolve(here).filter(InetAddress::isLoopbackAddress).isPresent();
            answer.print(client, SiteCalls.invite(token == null ? Map.of() : Map.of("token", token)),
                    invitation -> "run this at the other site. \"second\" will be this site's name there. "
                            + (local
                                    ? "No other machine reaches this address: set s3.address first, unless both"
                                            + " sites are on"
                                            + " this one"
                                    : "If it is reached at another address than " + here.getHost()
                                            + " from there, correct that")
                            + ":\n  spillway site add second --endpoint " + Shell.quote(here)
                            + " --invitation " + invitation.token() + "\n");
        }
        return ExitCode.DONE;
    }

    /** Returns the endpoint for other machines, replacing a wildcard address such as 0.0.0.0 with the host name. */
    private static URI advertisedEndpoint(String s3) throws UnknownHostException {
        URI here = URI.create(s3);
        return resolve(here).filter(InetAddress::isAnyLocalAddress).isPresent()
                ? URI.create(here.getScheme() + "://" + InetAddress.getLocalHost().getHostName() + ":" + here.getPort())
                : here;
    }

    /** The host of a public URL may be unknown where the command runs. */
    private static Optional<InetAddress> resolve(URI endpoint) {
        return Optional.ofNullable(new InetSocketAddress(endpoint.getHost(), 0).getAddress());
    }

    @Command(name = "add", description = {
            "Pairs with the site that issued an invitation, which becomes the secondary. This site opens the"
                    + " connections.",
            "Traffic between the sites is encrypted, even with an http:// endpoint."},
            footer = {
                    "%nExample:",
                    "  spillway site add cloud --endpoint https://b.example.com:9320 --invitation"
                            + " ABCDE-FGHJK-LMNPQ-RSTUV-WXYZ2"})
    int add(@Parameters(paramLabel = "NAME",
            description = "The other site's name: 1 to 63 letters, digits, - and _") String name,
            @Option(names = "--endpoint", required = true, paramLabel = "URL",
                    description = "Its S3 endpoint. For a cluster, one per node, separated by commas.") String endpoint,
            @Option(names = "--invitation", required = true, paramLabel = "TOKEN",
                    description = "The invitation that \"spillway site invite\" printed there.") String token,
            @Option(names = "--as", paramLabel = "NAME", defaultValue = "primary",
                    description = "This site's name at the other site (default: primary).") String self,
            @Option(names = "--buckets", paramLabel = "PATTERN",
                    description = "Buckets to replicate; * matches any text. May be repeated. Default: none of"
                            + " the default"
                            + " namespace, all of any other.") @Nullable List<String> patterns,
            @Mixin BandwidthOptions limit, @Mixin SiteSettingsCommand.Consent consent,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer)
            throws Exception {
        try (AdminClient client = appliance.connect()) {
            boolean share = consent.isGiven(true);
            var call = SiteCalls.add(name, endpoint, token, self, share, patterns == null ? List.of() : patterns,
                    limit.toSettings());
            answer.print(client, call, site -> "site " + site.name() + " is now the secondary; "
                    + (site.patterns().isEmpty()
                            ? "select its buckets with: spillway site replicate --buckets 'raw-*'\n"
                            : "it receives the buckets that match " + String.join(", ", site.patterns()) + "\n")
                    + formatLimit(site) + SiteSettingsCommand.credentials(share));
        }
        return ExitCode.DONE;
    }

    @Command(name = "limit", description = {"Limits the bandwidth of replication, always or in time windows.",
            "Run it at the primary; the limit stays after a change of roles. A switchover and \"spillway site verify\""
                    + " lift it while they wait for the backlog."},
            footer = {
                    "%nExamples:", "  spillway site limit --bandwidth 20MiB/s",
                    "  spillway site limit --zone Europe/Paris \\",
                    "      --bandwidth \"20MiB/s, 5MiB/s mon-fri 08:00-18:00\"",
                    "  spillway site limit --bandwidth none"})
    int limit(
            @Parameters(paramLabel = "NAME", arity = "0..1",
                    description = "The other site's name.") @Nullable String name,
            @Mixin BandwidthOptions limit, @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer)
            throws Exception {
        if (limit.toSettings().isEmpty()) {
            throw new RefusedException("give a limit: --bandwidth RATE, or --bandwidth none");
        }
        try (AdminClient client = appliance.connect()) {
            requireSite(client, name);
            answer.print(client, SiteCalls.setRateLimit(limit.toSettings()),
                    site -> site.bandwidth() == null ? "replication has no bandwidth limit\n" : formatLimit(site));
        }
        return ExitCode.DONE;
    }

    private static String formatLimit(SiteAnswer site) {
        return site.describeLimit().map(limit -> "bandwidth limit: " + limit + "\n").orElse("");
    }

    private static String formatUnordered(SiteAnswer site) {
        return formatBucketList("unordered, so that a failover may lack an earlier write",
                Objects.requireNonNullElse(site.unordered(), List.of()));
    }

    @Command(name = "set-endpoint",
            description = "Changes the other site's endpoint, for example after its instance restarted.", footer = {
                    "%nExample:", "  spillway site set-endpoint http://203.0.113.7:9320"})
    int move(
            @Parameters(paramLabel = "URL",
                    description = "Its S3 endpoint. For a cluster, one per node, separated by commas.") String endpoint,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return answer.show(appliance, SiteCalls.setEndpoint(endpoint),
                site -> "site " + site.name() + " now has the endpoint " + site.endpoint() + "\n");
    }

    @Command(name = "replicate", description = {
            "Selects the buckets to replicate, replacing the previous selection.",
            "Existing objects are copied first, then each change. The secondary keeps its copy of a"
                    + " deselected bucket, and later deletes do not reach it.",
            "The secondary shows a bucket's writes in their order. Only --unordered and --strict change that.",
            "--end excludes a bucket even if a pattern or policy selects it. Only --again includes it again.",
            "The same applies to buckets in which a policy deleted objects because the secondary keeps them"
                    + " (requires)."},
            footer = {
                    "%nExamples:", "  spillway site replicate --buckets 'raw-*' --buckets photos",
                    "  spillway site replicate --buckets '*'", "  spillway site replicate --end archive"})
    int replicate(
            @Option(names = "--to", paramLabel = "NAME", description = "The other site's name.") @Nullable String name,
            @Option(names = "--buckets", paramLabel = "PATTERN",
                    description = "Bucket names; * matches any text. May be repeated.") @Nullable List<String> patterns,
            @Option(names = "--strict", paramLabel = "PATTERN",
                    description = "Replicates these buckets in order again, after --unordered. May be"
                            + " repeated.") @Nullable List<String> strict,
            @Option(names = "--unordered", paramLabel = "BUCKET",
                    description = "Lets later writes overtake slow or unreadable objects in this bucket. A failover can"
                            + " then damage a backup repository. May be repeated.") @Nullable List<String> unordered,
            @Option(names = "--again", paramLabel = "BUCKET",
                    description = "Replicates this bucket again, after --end or after a policy relied on its copy."
                            + " Objects deleted"
                            + " here since then are permanently deleted there too.") @Nullable List<String> again,
            @Option(names = "--end", paramLabel = "BUCKET",
                    description = "Excludes this bucket, even if a pattern or policy selects it. The secondary keeps"
                            + " any copy that it has. May be repeated.") @Nullable List<String> ended,
            @Mixin Confirmation confirmation, @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer)
            throws Exception {
        try (AdminClient client = appliance.connect()) {
            requireSite(client, name);
            Map<String, List<String>> buckets = new HashMap<>();
            Optional.ofNullable(patterns).ifPresent(given -> buckets.put("patterns", given));
            Optional.ofNullable(strict).ifPresent(given -> buckets.put("strict", given));
            Optional.ofNullable(unordered).ifPresent(given -> buckets.put("unordered", given));
            Optional.ofNullable(again).ifPresent(given -> buckets.put("again", given));
            if (buckets.isEmpty() == (ended == null)) {
                throw new RefusedException(ended == null
                        ? "specify the buckets to replicate with --buckets, or to stop replicating with --end"
                        : "--end cannot be combined with --buckets, --strict, --unordered or --again");
            }
            if (ended != null) {
                answer.print(client, SiteCalls.endReplication(ended),
                        site -> ended.stream().map(bucket -> "bucket " + bucket + " is excluded from replication; site "
                                + site.name() + " keeps any copy as it is. To replicate it:"
                                + " spillway site replicate --again " + bucket + "\n").collect(Collectors.joining()));
                return ExitCode.DONE;
            }
            String consequences = (deselectionWarning(client, buckets) + (again == null
                    ? ""
                    : " The other site's copy of " + String.join(", ", again)
                            + " will match this site's. Objects deleted here since replication ended will be"
                            + " permanently deleted there too."))
                    .strip();
            if (!consequences.isEmpty()) {
                confirmation.require(consequences);
            }
            answer.print(client, SiteCalls.replicate(buckets),
                    site -> "site " + site.name() + " gets the buckets " + (site.patterns().isEmpty()
                            ? "that policies select"
                            : String.join(", ", site.patterns()))
                            + "; see the progress with: spillway site status\n" + formatUnordered(site)
                            + formatRetained(site));
        }
        return ExitCode.DONE;
    }

    /** Returns a warning about the buckets that the new patterns stop replicating, or an empty string. */
    public static String deselectionWarning(AdminClient client, Map<String, List<String>> buckets) throws Exception {
        if (!buckets.containsKey("patterns")) {
            return "";
        }
        List<String> ending = client.call(SiteCalls.checkSelection(buckets))
                .buckets();
        return ending.isEmpty()
                ? ""
                : "These buckets will no longer be replicated: " + abbreviateList(ending)
                        + ". The other site keeps its copies as they are.";
    }

    private static void requireSite(AdminClient client, @Nullable String name) throws Exception {
        SiteAnswer site = client.call(SiteCalls.status());
        if (name != null && !name.equals(site.name())) {
            throw new RefusedException("there is no site " + name
                    + (site.name() == null
                            ? "; add one with: spillway site add"
                            : "; the other site is " + site.name()));
        }
    }

    @Command(name = "status", aliases = "list", description = {
            "Shows each site's role, the replication lag, and what the secondary is missing and why."},
            footer = {
                    "%nExample:", "  spillway site status"})
    int status(
            @Option(names = "--late",
                    description = "List up to 100 late objects per bucket, instead of 10 in total.") boolean late,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        try (AdminClient client = appliance.connect()) {
            answer.print(client, SiteCalls.status(), site -> format(site, late ? Integer.MAX_VALUE : MAX_NAMES_SHOWN)
                    + new ActivityWatch(client, one -> one.kind().equals("site")).formatRunning());
        }
        return ExitCode.DONE;
    }

    @Command(name = "promote", description = {"Fails over: promotes this site to primary.",
            "In a planned failover, the primary stops accepting writes, sends its remaining changes and"
                    + " becomes the secondary. It is refused if it would leave something behind that you have not"
                    + " accepted.",
            "If the primary is unreachable, --lost forces the failover, without the writes that were not yet"
                    + " replicated. When the old primary returns, it becomes the secondary and keeps those writes: see"
                    + " \"spillway site divergent list\". The exit code is 4 if this site lacks more than those writes.",
            "Split brain: an isolated primary keeps accepting writes. Block client access to it first."},
            footer = {
                    "%nExamples:", "  spillway site promote", "  spillway site promote --lost"})
    int promote(@Option(names = "--lost", description = "Fail over without contacting the other site.") boolean lost,
            @Mixin AcceptedLosses losses, @Mixin Confirmation confirmation, @Mixin ApplianceOptions appliance,
            @Mixin AnswerOptions answer)
            throws Exception {
        List<String> accepted = losses.of(SiteClaims.PROMOTED);
        try (AdminClient client = appliance.connect()) {
            SiteAnswer now = client.call(SiteCalls.status());
            if (lost && now.name() != null) {
                confirm(confirmation, answer, now, (hasCompletedInitialSync(now)
                        ? "This site is complete up to " + formatTime(now.complete()) + "; later writes at site "
                                + now.name() + " are missing here."
                        : "This site has not received everything from site " + now.name()
                                + " yet; the rest is missing here.")
                        + " Clients must no longer reach site " + now.name() + "." + TARGET_TAKEOVER_NOTICE
                        + fetchNewerBackups(client).describe().stream().map(line -> "\n" + line)
                                .collect(Collectors.joining()));
            } else if (now.name() != null && now.role() != Role.WRITES) {
                confirm(confirmation, answer, now, "Site " + now.name()
                        + " stops accepting writes, sends its remaining changes, and becomes the secondary."
                        + " Clients get 503 briefly, and must then write here." + TARGET_TAKEOVER_NOTICE);
            }
            String promoted = client.json(SiteCalls.promote(lost, accepted));
            String warnings = SiteSettingsCommand.targetWarnings(client);
            SiteAnswer result = AdminClient.read(promoted, SiteAnswer.class);
            answer.print(promoted, () -> "this site is now the primary; send the clients here\n" + warnings
                    + result.describeNewerBackups().stream().map(line -> line + "\n").collect(Collectors.joining()));
            return answer.conclude(SiteClaims.PROMOTED, result.assessment());
        }
    }

    private static NewerBackupsAnswer fetchNewerBackups(AdminClient client) throws UnreachableException {
        try {
            return client.call(SiteCalls.newerBackups());
        } catch (RefusedException _) {
            // A node of an earlier release lacks the route, and must still be promoted.
            return NewerBackupsAnswer.NONE;
        }
    }

    /** Asks before a change of roles, and names all that the site would lack. */
    private static void confirm(Confirmation confirmation, AnswerOptions answer, SiteAnswer site, String consequences)
            throws RefusedException {
        warnAndConfirm(confirmation, answer, (consequences + "\n"
                + site.promotionWarnings().stream().map(warning -> warning + "\n").collect(Collectors.joining())
                + formatProblem(site)).strip());
    }

    /** {@code --yes} answers the question, but does not hide the warning. */
    private static void warnAndConfirm(Confirmation confirmation, AnswerOptions answer, String warning)
            throws RefusedException {
        if (confirmation.isGiven()) {
            answer.printNotice(warning);
        }
        confirmation.requireAfterShowing(warning);
    }

    @Command(name = "fail-back", description = {
            "Fails back: compares the sites, then makes this site the primary again. Clients keep writing"
                    + " during the comparison.",
            "Proceeds only if nothing differs or is missing here, and prints the verification report."},
            footer = {
                    "%nExample:", "  spillway site fail-back"})
    int failBack(@Mixin AcceptedLosses losses, @Mixin Confirmation confirmation, @Mixin ApplianceOptions appliance,
            @Mixin AnswerOptions answer) throws Exception {
        List<String> accepted = losses.of(SiteClaims.PROMOTED);
        try (AdminClient client = appliance.connect()) {
            SiteAnswer now = client.call(SiteCalls.status());
            if (now.role() == Role.FOLLOWS) {
                confirm(confirmation, answer, now, now.left() > 0
                        ? now.left() + " objects were left behind here when site " + now.name()
                                + " was promoted, and are still unresolved. After failback, each has to be taken by its key."
                                + " Resolve them first, at site " + now.name() + ", with: spillway site divergent list"
                        : "Site " + now.name() + " is the primary now. After failback, clients must write here.");
            }
            String compared = client.json(SiteCalls.failBack(accepted));
            ProofAnswer proof = AdminClient.read(compared, ProofAnswer.class);
            String warnings = SiteSettingsCommand.targetWarnings(client);
            answer.print(compared,
                    () -> format(proof) + "this site is now the primary; send the clients here\n" + warnings);
            return answer.conclude(SiteClaims.PROMOTED, proof.assessment());
        }
    }

    @Command(name = "verify", description = {
            "Compares the two sites, version by version, and prints a verification report. Writes continue.",
            "Compares metadata and stored checksums, and resends what differs. To read data at the secondary too,"
                    + " add --depth. The exit code is 4 if the sites still differ, or if a bucket"
                    + " is neither replicated nor excluded."},
            footer = {
                    "%nExample:", "  spillway site verify --json > report.json"})
    int verify(@Mixin DepthOption depthOption, @Mixin AcceptedLosses losses, @Mixin ApplianceOptions appliance,
            @Mixin AnswerOptions answer)
            throws Exception {
        List<String> accepted = losses.of(SiteClaims.IN_SYNC);
        Depth depth = depthOption.atLeast(Depth.LISTING);
        try (AdminClient client = appliance.connect()) {
            String compared = client.json(SiteCalls.verify(accepted, depth));
            ProofAnswer proof = AdminClient.read(compared, ProofAnswer.class);
            SiteAnswer site = client.call(SiteCalls.status());
            answer.print(compared, () -> format(proof) + formatExcluded(site) + formatProblem(site));
            return answer.conclude(SiteClaims.ofVerification(depth), proof.assessment());
        }
    }

    private static String format(ProofAnswer proof) {
        TextTable table = new TextTable("BUCKET", "VERSIONS", "BYTES", "CHANGE", "REPAIRED", "LATE");
        proof.buckets().forEach(bucket -> table.add(bucket.name(), bucket.slots(), bucket.bytes(), bucket.position(),
                bucket.mended(), bucket.late()));
        return formatTime(proof.at()) + ": comparison with site " + proof.site() + "\n"
                + (proof.compared() == null ? "" : "compared: " + proof.compared() + "\n") + table;
    }

    @Command(name = "drill", description = {
            "Tests whether the secondary is ready for a failover, and prints a report.",
            "It runs at either site. Every bucket must be replicated, or excluded with \"site replicate --end\".",
            "The secondary writes to copies of its metadata and verifies the checksums of sample objects in"
                    + " each bucket. It checks storage policies and settings, and writes a test object to each target."
                    + " Replication continues. The exit code is 4 if anything would be missing or would not work."},
            footer = {
                    "%nExample:", "  spillway site drill --json > drill.json"})
    int drill(@Mixin DepthOption depthOption, @Mixin AcceptedLosses losses, @Mixin ApplianceOptions appliance,
            @Mixin AnswerOptions answer)
            throws Exception {
        List<String> accepted = losses.of(SiteClaims.FAILOVER_READY);
        Depth depth = depthOption.atLeast(Depth.SAMPLE);
        try (AdminClient client = appliance.connect()) {
            String drilled = client.json(SiteCalls.drill(accepted, depth));
            DrillAnswer drill = AdminClient.read(drilled, DrillAnswer.class);
            SiteAnswer site = client.call(SiteCalls.status());
            answer.print(drilled, () -> format(drill) + formatExcluded(site));
            return answer.conclude(SiteClaims.FAILOVER_READY, drill.assessment());
        }
    }

    private static String format(DrillAnswer drill) {
        TextTable table = new TextTable("BUCKET", "WRITABLE", "OBJECTS READ", "BYTES");
        drill.buckets().forEach(bucket -> table.add(bucket.name(),
                !bucket.problems().isEmpty() ? "see below" : bucket.tried() ? "yes" : "not tried",
                bucket.read(), bucket.bytes()));
        return formatTime(drill.at()) + ": the secondary "
                + (drill.complete().equals(Instant.EPOCH)
                        ? "had no recovery point yet"
                        : "was complete up to " + formatTime(drill.complete()))
                + ", and had " + drill.keys() + " access keys\n" + table;
    }

    private static String formatExcluded(SiteAnswer site) {
        return formatBucketList("excluded from replication", Objects.requireNonNullElse(site.excluded(), List.of()));
    }

    @Command(name = "remove", description = {"Unpairs the sites. Each keeps its data and accepts writes.",
            "Run it at both sites. The other site's root key stops working here.",
            "If the other site reads objects from this site's targets, first unpair that site and recall them there."},
            footer = {"%nExample:", "  spillway site remove"})
    int remove(@Mixin AcceptedLosses losses, @Mixin Confirmation confirmation, @Mixin ApplianceOptions appliance)
            throws Exception {
        List<String> accepted = losses.of(SiteClaims.UNPAIRED);
        try (AdminClient client = appliance.connect()) {
            SiteAnswer site = client.call(SiteCalls.status());
            String warning = "Replication will end, and this site will accept writes independently."
                    + " Policies from the other site are paused if they govern read-only copies here, or if this is"
                    + " the secondary." + rootKeyWarning(site) + soleCopyWarning(site)
                    + (site.left() == 0
                            ? ""
                            : " Divergent writes are unresolved. Afterwards only the former primary has"
                                    + " them; see them there with: spillway site divergent list");
            if (confirmation.isGiven()) {
                out().println(Paragraph.wrapLongLines(warning));
                out().flush();
            }
            confirmation.requireAfterShowing(warning);
            client.execute(SiteCalls.remove(accepted));
        }
        out().println("this site is no longer paired");
        out().flush();
        return ExitCode.DONE;
    }

    private static String rootKeyWarning(SiteAnswer site) {
        List<String> ids = Objects.requireNonNullElse(site.peerRootKeys(), List.of());
        return ids.isEmpty()
                ? ""
                : " The root key of site " + site.name() + " (" + String.join(", ", ids)
                        + ") stops working here; give clients that use it another, from spillway key create.";
    }

    /** Returns whether the secondary has ever been complete. */
    private static boolean hasCompletedInitialSync(SiteAnswer site) {
        return site.complete() != null && !site.complete().equals(Instant.EPOCH);
    }

    /**
     * Formats the replication status.
     *
     * @param shown the maximum number of late objects to list
     */
    public static String format(SiteAnswer site, int shown) {
        if (site.name() == null) {
            return "this site is not paired; to add a secondary, see: spillway site --help\n";
        }
        if (site.role() == Role.RESTORED) {
            return "writes are blocked: this site was restored from a backup, and site " + site.name()
                    + " may have newer data\n" + formatProblem(site);
        }
        StringBuilder text = new StringBuilder(switch (site.role()) {
            case WRITES -> "this site is the primary; " + site.describePeer() + " is the secondary";
            case HANDS_OVER -> "a failover is in progress between this site and site " + site.name();
            case ALONE, FOLLOWS, RESTORED -> site.describePeer() + " is the primary; this site is the secondary";
        }).append(hasCompletedInitialSync(site)
                ? ", complete up to " + formatTime(site.complete())
                : ", and is not complete yet")
                .append('\n');
        text.append(formatLimit(site)).append(formatProblem(site));
        if (site.buckets().isEmpty()) {
            return text.append(site.patterns().isEmpty()
                    ? "no bucket is replicated; select buckets on the primary with: spillway site replicate\n"
                    : "no bucket matching " + String.join(" or ", site.patterns()) + " is replicated\n")
                    .append(formatUnreplicated(site)).append(formatRetained(site)).toString();
        }
        TextTable table = new TextTable("BUCKET", "STATE", "LATE", "ORDER");
        for (BucketAnswer bucket : site.buckets()) {
            table.add(bucket.name(), bucket.describeState(lag -> lag.toSeconds() + " s"), bucket.late(),
                    bucket.describeOrder());
        }
        text.append(table).append(formatUnreplicated(site)).append(formatRetained(site));
        if (site.left() > 0) {
            text.append("left behind by a lost site: ").append(site.left())
                    .append(" changes; see them with: spillway site divergent list\n");
        }
        List<String> late = site.buckets().stream().flatMap(bucket -> bucket.lateObjects().stream()
                .map(object -> bucket.name() + "/" + object.key() + " is late since " + formatTime(object.since())
                        + ": "
                        + object.reason() + "\n"))
                .limit(shown).toList();
        late.forEach(text::append);
        long more = site.buckets().stream().mapToLong(BucketAnswer::late).sum() - late.size();
        if (more > 0) {
            text.append("and ").append(more).append(" more late objects")
                    .append(shown == MAX_NAMES_SHOWN ? "; see them with: spillway site status --late\n" : "\n");
        }
        return text.toString();
    }

    private static String formatProblem(SiteAnswer site) {
        return site.problem() == null ? "" : "problem: " + site.problem() + "\n";
    }

    /** Lists the buckets that would be lost with this site. */
    private static String formatUnreplicated(SiteAnswer site) {
        return formatBucketList("only this site has", site.alone());
    }

    private static String formatBucketList(String what, List<String> buckets) {
        return buckets.isEmpty()
                ? ""
                : what + ": " + abbreviateList(buckets) + "\n";
    }

    private static String abbreviateList(List<String> buckets) {
        return buckets.stream().limit(MAX_NAMES_SHOWN).collect(Collectors.joining(", "))
                + (buckets.size() > MAX_NAMES_SHOWN ? " and " + (buckets.size() - MAX_NAMES_SHOWN) + " more" : "");
    }

    private static String formatRetained(SiteAnswer site) {
        return formatBucketList("no longer replicated; " + (site.role() == Role.FOLLOWS ? "this site" : site.name())
                + " keeps its copy", site.kept());
    }

    /** Returns a warning about the objects that only the secondary still holds, or an empty string. */
    public static String soleCopyWarning(SiteAnswer site) {
        return site.role() == Role.WRITES && !site.kept().isEmpty()
                ? " Site " + site.name() + " has the only copy of objects deleted here after replication ended, in"
                        + " the buckets "
                        + String.join(", ", site.kept()) + "."
                : "";
    }

    private static String formatTime(@Nullable Instant time) {
        return time == null ? "never" : time.truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
