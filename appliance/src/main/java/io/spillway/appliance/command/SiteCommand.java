package io.spillway.appliance.command;

import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.SiteAnswer;
import io.spillway.admin.SiteAnswer.BucketAnswer;
import io.spillway.admin.SiteAnswer.DrillAnswer;
import io.spillway.admin.SiteAnswer.ProofAnswer;
import io.spillway.admin.call.ClusterCalls;
import io.spillway.admin.call.SiteCalls;
import io.spillway.appliance.text.TextTable;
import io.spillway.cluster.api.name.Shell;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "site", description = {"Pairs this appliance with another one that follows it.",
        "Clients write at one of the two and can read at both. If the first is lost, one command has the other take the writes."}, synopsisSubcommandLabel = "(invite | add | move | replicate | status | verify | drill | promote | fail-back | left-behind | remove | launch | start | stop | terminate)", footer = {
                "%nExamples:", "  spillway site invite                    (at the site that is to follow)",
                "  spillway site add cloud --endpoint https://b.example.com:9320 --invitation ABCDE-...",
                "  spillway site replicate --buckets 'raw-*'", "  spillway site status"})
final class SiteCommand {
    /** Names in a line. */
    private static final int SHOWN = 10;

    private final PrintWriter out;

    SiteCommand(PrintWriter out) {
        this.out = out;
    }

    @Command(name = "invite", description = {
            "Has this appliance, which must not have buckets yet, wait for another one that it is to follow.",
            "It prints an invitation, which is good for an hour and once. From then on, access keys are those of the other site."}, footer = {
                    "%nExample:", "  spillway site invite"})
    int invite(
            @Option(names = "--invitation", paramLabel = "TOKEN", description = "Use this token, which the other site knows already; at least 20 characters.") @Nullable String token,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        try (AdminClient client = appliance.connect()) {
            URI here = address(client.call(ClusterCalls.status()).s3());
            boolean local = InetAddress.getByName(here.getHost()).isLoopbackAddress();
            answer.print(out, client, SiteCalls.invite(token == null ? Map.of() : Map.of("token", token)),
                    invitation -> "at the other site, type this. \"second\" is what this site will be called there. "
                            + (local
                                    ? "No other machine reaches this address: set s3.address first, unless both sites are on"
                                            + " this one"
                                    : "If it is reached at another address than " + here.getHost()
                                            + " from there, correct that")
                            + ":\n  spillway site add second --endpoint " + Shell.quote(here)
                            + " --invitation " + invitation.token() + "\n");
        }
        return ExitCode.DONE;
    }

    /** As another machine may call it: 0.0.0.0 is no machine's address. */
    private static URI address(String s3) throws UnknownHostException {
        URI here = URI.create(s3);
        return InetAddress.getByName(here.getHost()).isAnyLocalAddress()
                ? URI.create(here.getScheme() + "://" + InetAddress.getLocalHost().getHostName() + ":" + here.getPort())
                : here;
    }

    @Command(name = "add", description = {
            "Adds a site that waits for this one. It follows from now on, and this site calls it.",
            "What is said between the two is sealed, also where the address begins with http://."}, footer = {
                    "%nExample:",
                    "  spillway site add cloud --endpoint https://b.example.com:9320 --invitation ABCDE-FGHJK-LMNPQ-RSTUV-WXYZ2"})
    int add(@Parameters(paramLabel = "NAME", description = "What it is called here: 1 to 63 letters, digits, - and _") String name,
            @Option(names = "--endpoint", required = true, paramLabel = "URL", description = "Its S3 port. Of several nodes, one for each, with commas between them.") String endpoint,
            @Option(names = "--invitation", required = true, paramLabel = "TOKEN", description = "What \"spillway site invite\" printed there.") String token,
            @Option(names = "--as", paramLabel = "NAME", defaultValue = "primary", description = "What this site is called there: primary, if not given.") String self,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        try (AdminClient client = appliance.connect()) {
            answer.print(out, client, SiteCalls.add(name, endpoint, token, self), site -> "site " + site.name()
                    + " follows; say what it gets with: spillway site replicate --buckets 'raw-*'\n");
        }
        return ExitCode.DONE;
    }

    @Command(name = "move", description = "Calls the other site at another address from now on, such as that of an instance that was started again.", footer = {
            "%nExample:", "  spillway site move http://203.0.113.7:9320"})
    int move(
            @Parameters(paramLabel = "URL", description = "Its S3 port. Of several nodes, one for each, with commas between them.") String endpoint,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        try (AdminClient client = appliance.connect()) {
            answer.print(out, client, SiteCalls.setEndpoint(endpoint),
                    site -> "site " + site.name() + " is called at " + site.endpoint() + "\n");
        }
        return ExitCode.DONE;
    }

    @Command(name = "replicate", description = {
            "Says which buckets the other site gets, instead of those that it got until now.",
            "It gets all that they hold, and then each change. It keeps what it has of a bucket that is no longer named, and no later delete reaches that.",
            "--end takes single buckets out, also where a pattern or a policy names them. Only --again takes them back.",
            "So it is with buckets in which a policy has deleted objects because the other site keeps them (requires)."}, footer = {
                    "%nExamples:", "  spillway site replicate --buckets 'raw-*' --buckets photos",
                    "  spillway site replicate --buckets '*'", "  spillway site replicate --end archive"})
    int replicate(
            @Option(names = "--to", paramLabel = "NAME", description = "The other site; there is one.") @Nullable String name,
            @Option(names = "--buckets", paramLabel = "PATTERN", description = "Names of buckets; * is any text. Give it several times for several patterns.") @Nullable List<String> patterns,
            @Option(names = "--strict", paramLabel = "PATTERN", description = "Of these, buckets in which no change may pass an earlier one, such as backup repositories, whose small files point to large ones. An object that cannot be sent holds up all that came later there.") @Nullable List<String> strict,
            @Option(names = "--again", paramLabel = "BUCKET", description = "Replicates this bucket again, after --end or after a policy relied on its copy. What was deleted here since is deleted there too, for good.") @Nullable List<String> again,
            @Option(names = "--end", paramLabel = "BUCKET", description = "Replicates this bucket no longer, whatever names it. The other site keeps its copy. Give it several times for several buckets.") @Nullable List<String> ended,
            @Mixin Confirmation confirmation, @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer)
            throws Exception {
        try (AdminClient client = appliance.connect()) {
            requireSite(client, name);
            Map<String, List<String>> buckets = new HashMap<>();
            Optional.ofNullable(patterns).ifPresent(given -> buckets.put("patterns", given));
            Optional.ofNullable(strict).ifPresent(given -> buckets.put("strict", given));
            Optional.ofNullable(again).ifPresent(given -> buckets.put("again", given));
            if (buckets.isEmpty() == (ended == null)) {
                throw new RefusedException(ended == null
                        ? "say which buckets the other site gets, with --buckets, or gets no longer, with --end"
                        : "--end takes buckets out and changes nothing else; give it without --buckets, --strict and"
                                + " --again");
            }
            if (ended != null) {
                answer.print(out, client, SiteCalls.endReplication(ended),
                        site -> ended.stream().map(bucket -> "bucket " + bucket + " is no longer replicated; site "
                                + site.name() + " keeps its copy as it is. To replicate it again:"
                                + " spillway site replicate --again " + bucket + "\n").collect(Collectors.joining()));
                return ExitCode.DONE;
            }
            String consequences = (ending(client, buckets) + (again == null
                    ? ""
                    : " The other site will hold the same of " + String.join(", ", again)
                            + " as this one. What was deleted here since it kept its copy is deleted there too,"
                            + " for good."))
                    .strip();
            if (!consequences.isEmpty()) {
                confirmation.require(consequences);
            }
            answer.print(out, client, SiteCalls.replicate(buckets),
                    site -> "site " + site.name() + " gets the buckets " + String.join(", ", site.patterns())
                            + "; see how far it is with: spillway site status\n" + kept(site));
        }
        return ExitCode.DONE;
    }

    /** What a person should know before other patterns count; empty if no replication ends by them. */
    static String ending(AdminClient client, Map<String, List<String>> buckets) throws Exception {
        if (!buckets.containsKey("patterns")) {
            return "";
        }
        List<String> ending = client.call(SiteCalls.checkSelection(buckets))
                .buckets();
        return ending.isEmpty()
                ? ""
                : "These buckets are replicated now, and no longer then: " + some(ending)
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
            "Shows how the two sites do: who takes the writes, up to which time the other one is complete,"
                    + " and what is missing there and why."}, footer = {"%nExample:", "  spillway site status"})
    int status(
            @Option(names = "--late", description = "Name up to a hundred late objects of each bucket, and not ten in all.") boolean late,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        try (AdminClient client = appliance.connect()) {
            answer.print(out, client, SiteCalls.status(), site -> text(site, late ? Integer.MAX_VALUE : SHOWN));
        }
        return ExitCode.DONE;
    }

    @Command(name = "promote", description = {"Has this site take the writes.",
            "The other site is asked first: it ends its writes, sends the rest, and follows. Nothing is missing then.",
            "If it does not answer, --lost takes the writes without it. What had not come by then is missing here. When the other site is back, it follows, and what it alone had is kept there: spillway site left-behind list shows it.",
            "A site that is cut off from this one alone goes on taking writes of its clients. Make sure that they cannot reach it."}, footer = {
                    "%nExamples:", "  spillway site promote", "  spillway site promote --lost"})
    int promote(@Option(names = "--lost", description = "The other site is gone, and is not asked.") boolean lost,
            @Mixin Confirmation confirmation, @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer)
            throws Exception {
        try (AdminClient client = appliance.connect()) {
            SiteAnswer now = client.call(SiteCalls.status());
            if (!lost && now.name() != null && !now.role().equals("WRITES")) {
                confirmation
                        .require("Site " + now.name() + " ends its writes, sends the rest, and follows. Nothing will be"
                                + " missing here. Clients get 503 for a moment, and have to write here then.");
            }
            if (lost && now.name() != null) {
                long late = now.buckets().stream().mapToLong(BucketAnswer::late).sum();
                confirmation.require((isBegun(now)
                        ? "This site is complete up to " + second(now.complete()) + "; what site " + now.name()
                                + " took after that is missing here"
                        : "This site has not got everything of site " + now.name() + " yet; the rest is missing here")
                        + (late == 0
                                ? "."
                                : ", and so are " + late
                                        + " objects that spillway site status names.")
                        + incomplete(now) + " Clients must no longer reach site " + now.name() + ".");
            }
            Map<String, Object> promotion = new HashMap<>(Map.of("lost", lost));
            answer.print(out, client, SiteCalls.promote(promotion),
                    site -> "this site takes the writes now; send the clients here\n");
        }
        return ExitCode.DONE;
    }

    @Command(name = "fail-back", description = {
            "Has this site take the writes again, after both sites were compared. Clients write at the other one meanwhile.",
            "It goes on only if nothing differs and nothing is missing here, and prints the certificate."}, footer = {
                    "%nExample:", "  spillway site fail-back"})
    int failBack(@Mixin Confirmation confirmation, @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer)
            throws Exception {
        try (AdminClient client = appliance.connect()) {
            SiteAnswer now = client.call(SiteCalls.status());
            if ("FOLLOWS".equals(now.role()) && now.left() > 0) {
                confirmation.require(now.left() + " objects were left behind here when site " + now.name()
                        + " was chosen, and nobody has decided over them. Later, each has to be taken by its key. Better"
                        + " decide before, at site " + now.name() + ", with: spillway site left-behind list");
            } else if ("FOLLOWS".equals(now.role())) {
                confirmation
                        .require("Clients write at site " + now.name() + " now. From then on they have to write here.");
            }
            answer.print(out, client, SiteCalls.failBack(),
                    proof -> text(proof) + "this site takes the writes now; send the clients here\n");
        }
        return ExitCode.DONE;
    }

    private static String incomplete(SiteAnswer site) {
        List<String> names = site.buckets().stream().filter(bucket -> !bucket.whole()).map(BucketAnswer::name).toList();
        // Where clients write, it is the other site that has not got them whole.
        return names.isEmpty() || !"FOLLOWS".equals(site.role())
                ? ""
                : " These buckets had not come whole, and can only be read until the other site is back: "
                        + String.join(", ", names) + ".";
    }

    @Command(name = "verify", description = {
            "Compares the two sites, version by version, and prints a certificate of what they hold. Writes go on meanwhile.",
            "What differs is sent again. Directory entries and their checksums are compared. Whether the disks still have the bytes, spillway site drill tells of a sample."}, footer = {
                    "%nExample:", "  spillway site verify --json > certificate.json"})
    int verify(@Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        try (AdminClient client = appliance.connect()) {
            String proof = client.json(SiteCalls.verify());
            String alone = alone(client.call(SiteCalls.status()));
            answer.print(out, proof, ProofAnswer.class, compared -> text(compared) + alone);
        }
        return ExitCode.DONE;
    }

    private static String text(ProofAnswer proof) {
        TextTable table = new TextTable("BUCKET", "VERSIONS", "BYTES", "CHANGE", "MENDED", "LATE");
        proof.buckets().forEach(bucket -> table.add(bucket.name(), bucket.slots(), bucket.bytes(), bucket.position(),
                bucket.mended(), bucket.late()));
        return second(proof.at()) + ": site " + proof.site()
                + (proof.equal()
                        ? " holds the same of these buckets\n"
                        : " does not hold the same; spillway site status names what is missing or left behind\n")
                + (proof.compared() == null ? "" : "compared: " + proof.compared() + "\n") + table;
    }

    @Command(name = "drill", description = {
            "Has the site that follows prove that it could take the writes, and prints a certificate. Run it at either site.",
            "There, copies of the buckets' files take writes, and some objects of each bucket are read and compared with their checksums. Replication goes on. If something would be missing, the exit code is 4."}, footer = {
                    "%nExample:", "  spillway site drill --json > drill.json"})
    int drill(@Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        try (AdminClient client = appliance.connect()) {
            String drill = client.json(SiteCalls.drill());
            answer.print(out, drill, DrillAnswer.class, SiteCommand::text);
            return AdminClient.read(drill, DrillAnswer.class).ready() ? ExitCode.DONE : ExitCode.PARTLY;
        }
    }

    private static String text(DrillAnswer drill) {
        StringBuilder text = new StringBuilder(second(drill.at())).append(": the site that follows ")
                .append(drill.ready() ? "could take the writes" : "could not take all writes")
                .append(". It was complete up to ").append(second(drill.complete())).append(", with ")
                .append(drill.keys()).append(" access keys.\n");
        TextTable table = new TextTable("BUCKET", "TAKES WRITES", "OBJECTS READ", "BYTES");
        drill.buckets().forEach(bucket -> table.add(bucket.name(),
                !bucket.problems().isEmpty() ? "see below" : bucket.tried() ? "yes" : "not tried", bucket.read(),
                bucket.bytes()));
        text.append(table);
        drill.buckets().forEach(bucket -> bucket.problems()
                .forEach(problem -> text.append(bucket.name()).append(": ").append(problem).append('\n')));
        return text.toString();
    }

    @Command(name = "remove", description = {"Parts the two sites. Each keeps what it has and takes writes.",
            "Run it at both."}, footer = {"%nExample:", "  spillway site remove"})
    int remove(@Mixin Confirmation confirmation, @Mixin ApplianceOptions appliance) throws Exception {
        try (AdminClient client = appliance.connect()) {
            confirmation.require("This site will no longer follow, nor be followed, and takes writes of its own."
                    + reliedOn(client.call(SiteCalls.status())));
            client.execute(SiteCalls.remove());
        }
        out.println("this site is alone now");
        out.flush();
        return ExitCode.DONE;
    }

    /** Whether the site that follows was ever complete. */
    private static boolean isBegun(SiteAnswer site) {
        return site.complete() != null && !site.complete().equals(Instant.EPOCH);
    }

    /** @param shown how many late objects are named */
    static String text(SiteAnswer site, int shown) {
        if (site.name() == null) {
            return "this site is alone; to have another one follow it, see: spillway site --help\n";
        }
        if (site.role().equals("RESTORED")) {
            return "nobody writes here: this site was restored from a backup, and site " + site.name()
                    + " may have more\n" + (site.problem() == null ? "" : "problem: " + site.problem() + "\n");
        }
        StringBuilder text = new StringBuilder(switch (site.role()) {
            case "WRITES" -> "clients write here; site " + site.name() + " follows";
            case "HANDS_OVER" -> "it is being settled whether clients write here or at site " + site.name();
            default -> "clients write at site " + site.name() + "; this one follows";
        }).append(isBegun(site) ? ", complete up to " + second(site.complete()) : ", and is not complete yet")
                .append('\n');
        if (site.problem() != null) {
            text.append("problem: ").append(site.problem()).append('\n');
        }
        if (site.buckets().isEmpty()) {
            return text.append(site.patterns().isEmpty()
                    ? "no bucket is replicated; choose some where clients write, with: spillway site replicate\n"
                    : "no bucket of those called " + String.join(" or ", site.patterns()) + " is replicated\n")
                    .append(alone(site)).append(kept(site)).toString();
        }
        TextTable table = new TextTable("BUCKET", "STATE", "LATE");
        for (BucketAnswer bucket : site.buckets()) {
            table.add(bucket.name(), !bucket.whole()
                    ? "on its way"
                    : bucket.lagMillis() > 1000 ? bucket.lagMillis() / 1000 + " s behind" : "up to date",
                    bucket.late());
        }
        text.append(table).append(alone(site)).append(kept(site));
        if (site.left() > 0) {
            text.append("left behind by a lost site: ").append(site.left())
                    .append(" objects; see them with: spillway site left-behind list\n");
        }
        List<String> late = site.buckets().stream().flatMap(bucket -> bucket.lateObjects().stream()
                .map(object -> bucket.name() + "/" + object.key() + " is late since " + second(object.since()) + ": "
                        + object.reason() + "\n"))
                .limit(shown).toList();
        late.forEach(text::append);
        long more = site.buckets().stream().mapToLong(BucketAnswer::late).sum() - late.size();
        if (more > 0) {
            text.append("and ").append(more).append(" more late objects")
                    .append(shown == SHOWN ? "; see them with: spillway site status --late\n" : "\n");
        }
        return text.toString();
    }

    /** What would be gone with this site. */
    private static String alone(SiteAnswer site) {
        return names("only this site has", site.alone());
    }

    private static String names(String what, List<String> buckets) {
        return buckets.isEmpty()
                ? ""
                : what + ": " + some(buckets) + "\n";
    }

    private static String some(List<String> buckets) {
        return buckets.stream().limit(SHOWN).collect(Collectors.joining(", "))
                + (buckets.size() > SHOWN ? " and " + (buckets.size() - SHOWN) + " more" : "");
    }

    private static String kept(SiteAnswer site) {
        return names("no longer replicated; " + (site.role().equals("FOLLOWS") ? "this site" : site.name())
                + " keeps its copy", site.kept());
    }

    /** What the other site alone has, if it was relied on. */
    static String reliedOn(SiteAnswer site) {
        return "WRITES".equals(site.role()) && !site.kept().isEmpty()
                ? " Site " + site.name() + " alone has what was deleted here since, of the buckets "
                        + String.join(", ", site.kept()) + "."
                : "";
    }

    private static String second(@Nullable Instant time) {
        return time == null ? "never" : time.truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
