package io.spillway.appliance.admin;

import java.io.IOException;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.micronaut.http.HttpResponse;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Delete;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.annotation.QueryValue;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.AssessmentAnswer;
import io.spillway.admin.NewerBackupsAnswer;
import io.spillway.admin.SiteAnswer;
import io.spillway.admin.SiteAnswer.BucketAnswer;
import io.spillway.admin.SiteAnswer.DrillAnswer;
import io.spillway.admin.SiteAnswer.DrilledAnswer;
import io.spillway.admin.SiteAnswer.EndingAnswer;
import io.spillway.admin.SiteAnswer.InvitationAnswer;
import io.spillway.admin.SiteAnswer.LateAnswer;
import io.spillway.admin.SiteAnswer.ProofAnswer;
import io.spillway.admin.SiteAnswer.ProvenAnswer;
import io.spillway.admin.SiteHistoryAnswer;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.registry.TargetRecords.TargetRecord;
import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.api.verdict.Claim;
import io.spillway.cluster.api.verdict.Depth;
import io.spillway.cluster.api.verdict.SiteClaims;
import io.spillway.cluster.directory.SealedSite;
import io.spillway.cluster.registry.SealedSites.Site;
import io.spillway.replication.SitePair;
import io.spillway.replication.SitePairs;
import io.spillway.replication.site.SiteContext;
import io.spillway.replication.status.DrillReport;
import io.spillway.replication.status.PairStatus;
import io.spillway.replication.status.ReplicationLag;
import io.spillway.replication.status.ReplicationRules;
import io.spillway.replication.status.VerificationReport;
import io.spillway.tier.restore.ClusterBackups;
import io.spillway.tiering.TierException;
import io.spillway.tiering.targets.OpenTargets;
import io.spillway.tiering.targets.TargetRateLimit;
import org.jspecify.annotations.Nullable;

/** Manages site replication and failover. */
@Controller
@ExecuteOn(TaskExecutors.BLOCKING)
public class SiteController {
    private final Optional<SitePairs> sitePairs;
    private final SiteHistory history;
    private final Optional<ClusterNode> node;
    private final Optional<OpenTargets> targets;
    private final Optional<TargetRecords> targetRecords;

    SiteController(Optional<SitePairs> sitePairs, SiteHistory history, Optional<ClusterNode> node,
            Optional<OpenTargets> targets,
            Optional<TargetRecords> targetRecords) {
        this.sitePairs = sitePairs;
        this.node = node;
        this.targets = targets;
        this.targetRecords = targetRecords;
        this.history = history;
    }

    /** Returns the replication status of the sites and each bucket. */
    @Get("/v1/site")
    @Needs(Role.VIEWER)
    SiteAnswer status() {
        return statusWith(null);
    }

    private SiteAnswer statusWith(@Nullable AssessmentAnswer assessment) {
        long left = pair().flatMap(SitePair::lag).map(ReplicationLag::left).orElse(0L);
        return pair().flatMap(SitePair::status).map(status -> toAnswer(status, left, assessment))
                .orElse(new SiteAnswer(SiteAnswer.Role.ALONE, null, null, 0, List.of(), null, null, List.of(),
                        List.of(),
                        List.of(), null, 0, List.of(), List.of(), List.of(), List.of(), assessment, List.of(), null,
                        null, null));
    }

    /** Creates an invitation with which another site adds this one as its secondary. */
    @Post("/v1/site/invitations")
    @Needs(Role.OPERATOR)
    InvitationAnswer invite(@Body Invitation invitation) throws TierException {
        return new InvitationAnswer(withPair(site -> site.invite(Optional.ofNullable(invitation.token()))));
    }

    /** Pairs with a secondary site that has issued an invitation. */
    @Post("/v1/site")
    @Needs(Role.OPERATOR)
    SiteAnswer add(@Body NewSite site) throws TierException {
        String name = Parameter.read(SiteController::validateSiteName, site.name());
        List<URI> endpoints = Parameter.read(SiteController::parseEndpoints, site.endpoint());
        String token = Parameter.read(text -> text, site.token());
        String self = Parameter.read(SiteController::validateSiteName,
                Optional.ofNullable(site.self()).orElse("primary"));
        if (self.equalsIgnoreCase(name)) {
            throw new HttpStatusException(HttpStatus.BAD_REQUEST,
                    "both sites would be named " + name + "; give them different names");
        }
        List<String> patterns = parseBucketPatterns("--buckets", site.patterns());
        var rules = ReplicationRules.DEFAULT.withLimit(new Limit(site.bandwidth(), site.zone()).applyTo(Map.of()));
        withPair(pair -> pair.add(name, endpoints, token, self, patterns, rules));
        if (Boolean.TRUE.equals(site.shareCredentials())) {
            try {
                pair().orElseThrow().shareCredentials(true);
            } catch (IOException e) {
                throw new TierException("the sites are paired, but the secondary has no target credentials yet: "
                        + e.getMessage() + ". Then run: spillway site settings credentials share", e);
            }
        }
        return status();
    }

    private static String validateSiteName(String text) {
        if (!text.matches("[A-Za-z0-9][A-Za-z0-9_-]{0,62}")) {
            throw new IllegalArgumentException("\"" + text
                    + "\" is not a valid site name; write 1 to 63 letters, digits, - and _, a letter or digit first");
        }
        return text;
    }

    /** A site of several nodes may have an address for each. */
    private static List<URI> parseEndpoints(String texts) {
        return Stream.of(texts.split(",", -1)).map(SiteController::parseEndpoint).toList();
    }

    private static URI parseEndpoint(String text) {
        if (!text.contains("://")) {
            throw new IllegalArgumentException("\"" + text + "\" has no URL scheme; write http://" + text
                    + ", or https:// if its S3 port has a certificate");
        }
        URI endpoint = URI.create(text.contains(" ") ? "" : text);
        if (endpoint.getHost() == null || !List.of("http", "https").contains(String.valueOf(endpoint.getScheme()))) {
            throw new IllegalArgumentException("\"" + text
                    + "\" is not a valid site address; write that of its S3 port, such as https://b.example.com:9320");
        }
        return endpoint;
    }

    /** Changes the selection of replicated buckets. */
    @Post("/v1/site/buckets")
    @Needs(Role.OPERATOR)
    SiteAnswer replicate(@Body Replicated buckets) throws TierException {
        List<String> strict = parseBucketPatterns("--strict", buckets.strict());
        List<String> again = Optional.ofNullable(buckets.again()).orElse(List.of()).stream()
                .map(RequestNamespace::qualify).toList();
        List<String> added = parseBucketPatterns("add", buckets.add());
        if (buckets.patterns() != null && !added.isEmpty()) {
            throw new HttpStatusException(HttpStatus.BAD_REQUEST,
                    "give either patterns, which replaces the selection, or add, which extends it");
        }
        List<String> patterns = parseBucketPatterns("--buckets", buckets.patterns());
        List<String> unordered = parseBucketNames(buckets.unordered());
        withPair(pair -> {
            Site now = pair.site().orElseThrow(() -> new IllegalStateException("there is no other site"));
            if (now.role() == SealedSite.Role.WRITES) {
                pair.changeOrder(strict, unordered);
            }
            return pair.replicate(
                    buckets.patterns() == null
                            ? Stream.concat(now.buckets().stream(), added.stream()).distinct().toList()
                            : patterns,
                    buckets.strict() == null ? now.strict() : strict, again);
        });
        return status();
    }

    private static List<String> parseBucketNames(@Nullable List<String> texts) {
        return Optional.ofNullable(texts).orElse(List.of()).stream().map(RequestNamespace::qualify)
                .map(text -> Parameter.read(name -> {
                    if (name.contains("*")) {
                        throw new IllegalArgumentException(
                                "--unordered takes no pattern; give it once for each bucket, with its name");
                    }
                    return new ContainerName(name).localName();
                }, text)).toList();
    }

    /** Limits the bandwidth of replication. */
    @Post("/v1/site/limit")
    @Needs(Role.OPERATOR)
    SiteAnswer limit(@Body Limit limit) throws TierException {
        Map<String, String> settings = limit.applyTo(withPair(SitePair::rules).limit());
        withPair(pair -> {
            pair.changeRules(rules -> rules.withLimit(settings));
            return true;
        });
        return status();
    }

    /** Previews which buckets a new selection would stop replicating. */
    @Post("/v1/site/buckets/check")
    @Needs(Role.OPERATOR)
    EndingAnswer check(@Body Replicated buckets) throws TierException {
        List<String> _ = parseBucketPatterns("--strict", buckets.strict());
        List<String> _ = parseBucketNames(buckets.unordered());
        List<String> patterns = parseBucketPatterns("--buckets", buckets.patterns());
        return new EndingAnswer(withPair(pair -> pair.bucketsDroppedBy(patterns)));
    }

    /** Excludes buckets from replication, overriding patterns and policies. Their site replicas remain. */
    @Post("/v1/site/buckets/end")
    @Needs(Role.OPERATOR)
    SiteAnswer end(@Body Ended ended) throws TierException {
        withPair(pair -> {
            pair.stopReplicating(Optional.ofNullable(ended.buckets()).orElse(List.of()).stream()
                    .map(RequestNamespace::qualify)
                    .toList());
            return true;
        });
        return status();
    }

    private static List<String> parseBucketPatterns(String option, @Nullable List<String> texts) {
        return Optional.ofNullable(texts).orElse(List.of()).stream()
                .map(RequestNamespace::qualify).map(NamespaceName::local)
                .map(text -> Parameter.read(pattern -> SiteContext.validPattern(option, pattern), text)).toList();
    }

    /** Calls the other site at another address from now on. */
    @Post("/v1/site/endpoint")
    @Needs(Role.OPERATOR)
    SiteAnswer move(@Body Address address) throws TierException {
        List<URI> endpoints = Parameter.read(SiteController::parseEndpoints, address.endpoint());
        withPair(pair -> pair.setEndpoints(endpoints));
        return status();
    }

    /** Promotes this site to primary. The response may take a minute. */
    @Post("/v1/site/promotions")
    @Needs(Role.OPERATOR)
    SiteAnswer promote(@Body Promotion promotion) throws TierException, InterruptedException {
        List<String> accepted = parseLosses(SiteClaims.PROMOTED, promotion.accept());
        boolean lost = Boolean.TRUE.equals(promotion.lost());
        Optional<NewerBackups> before = lost ? captureSecondary() : Optional.empty();
        SiteAnswer promoted = statusWith(AssessmentAnswer.of(withPair(pair -> pair.promote(lost, accepted))));
        // Clients need not wait for the targets.
        return before.isPresent() ? promoted.withNewerBackups(compare(before.get())) : promoted;
    }

    /** Lists, at the secondary, the primary's backups that have changes which this site lacks. */
    @Get("/v1/site/newer-backups")
    @Needs(Role.VIEWER)
    NewerBackupsAnswer newerBackups() throws InterruptedException {
        Optional<NewerBackups> secondary = captureSecondary();
        return secondary.isPresent() ? compare(secondary.get()) : NewerBackupsAnswer.NONE;
    }

    private Optional<NewerBackups> captureSecondary() {
        return pair().flatMap(SitePair::status).filter(status -> status.site().role() == SealedSite.Role.FOLLOWS)
                .map(status -> NewerBackups.capture(node.orElseThrow().directory(), status));
    }

    private NewerBackupsAnswer compare(NewerBackups secondary) throws InterruptedException {
        return secondary.compare(
                targetRecords.orElseThrow().list().stream().map(TargetRecord::name).filter(RequestNamespace::contains)
                        .toList(),
                (name, cluster) -> ClusterBackups
                        .list(targets.orElseThrow().findReadOnly(name).or(() -> targets.orElseThrow().find(name))
                                .orElseThrow(
                                        () -> new IOException("this site cannot open it; see spillway target list"))
                                .store(), cluster),
                NewerBackups.TIMEOUT);
    }

    static List<String> parseLosses(Claim claim, @Nullable List<String> names) {
        List<String> accepted = names == null ? List.of() : names;
        if (!claim.acceptableLosses().containsAll(accepted)) {
            throw new HttpStatusException(HttpStatus.BAD_REQUEST,
                    "the losses that can be accepted here are " + String.join(", ", claim.acceptableLosses()));
        }
        return accepted;
    }

    /** Compares both sites, repairs differences, and returns a report. */
    @Post("/v1/site/proofs")
    @Needs(Role.OPERATOR)
    ProofAnswer verify(@Nullable @Body Verification body) throws TierException {
        List<String> accepted = parseLosses(SiteClaims.IN_SYNC, body == null ? null : body.accept());
        Depth depth = RequestedDepth.atLeast(Depth.LISTING, body == null ? null : body.depth());
        VerificationReport report = withPair(SitePair::verify);
        Assessment assessment = withPair(pair -> pair.assess(report, depth)).accepting(accepted);
        return toAnswer(report, assessment.holds(), assessment);
    }

    /** Fails back to this site once both are verified as equal, and returns the report. */
    @Post("/v1/site/fail-backs")
    @Needs(Role.OPERATOR)
    ProofAnswer failBack(@Nullable @Body Acceptance body) throws TierException {
        List<String> accepted = parseLosses(SiteClaims.PROMOTED, body == null ? null : body.accept());
        var promoted = withPair(pair -> pair.failBack(accepted));
        return toAnswer(promoted.report(), promoted.report().equal(), promoted.assessment());
    }

    private ProofAnswer toAnswer(VerificationReport proof, boolean equal, Assessment assessment) {
        ProofAnswer report = new ProofAnswer(proof.at(), proof.site(), equal, ProofAnswer.COMPARED,
                proof.buckets().stream().map(bucket -> new ProvenAnswer(bucket.name(), bucket.position(),
                        bucket.slots(), bucket.bytes(), bucket.mended(), bucket.late())).toList(),
                AssessmentAnswer.of(assessment));
        history.forNamespace(RequestNamespace.current()).saveReport(report);
        return report;
    }

    /** Returns the lag history and recent reports. */
    @Get("/v1/site/history")
    @Needs(Role.VIEWER)
    SiteHistoryAnswer history() {
        return history.forNamespace(RequestNamespace.current()).answer();
    }

    /** Tests whether the secondary is ready for failover, without promoting it. */
    @Post("/v1/site/drills")
    @Needs(Role.OPERATOR)
    DrillAnswer drill(@Nullable @Body Verification body) throws TierException {
        List<String> accepted = parseLosses(SiteClaims.FAILOVER_READY, body == null ? null : body.accept());
        Depth depth = RequestedDepth.atLeast(Depth.SAMPLE, body == null ? null : body.depth());
        var drilled = withPair(pair -> pair.drill(accepted, depth));
        DrillReport drill = drilled.report();
        DrillAnswer report = new DrillAnswer(drill.at(), drilled.assessment().holds(), drill.complete(),
                drill.took().toMillis(), drill.keys(),
                drill.buckets().stream().map(bucket -> new DrilledAnswer(bucket.name(), bucket.tried(), bucket.read(),
                        bucket.bytes(), bucket.problems())).toList(),
                drill.problems().orElse(List.of()), AssessmentAnswer.of(drilled.assessment()));
        history.forNamespace(RequestNamespace.current()).saveReport(report);
        return report;
    }

    /**
     * Unpairs the sites. Each keeps its data and accepts writes. The other site's root key ends here.
     *
     * @param accept the names of the losses to accept, separated by commas
     */
    @Delete("/v1/site")
    @Needs(Role.OPERATOR)
    void remove(@Nullable @QueryValue String accept) throws TierException {
        List<String> accepted = parseLosses(SiteClaims.UNPAIRED,
                accept == null ? null : List.of(accept.split(",", -1)));
        withPair(pair -> {
            pair.unpair(accepted);
            return true;
        });
    }

    /** For load balancers: 200 at the site that clients write to, else 503. */
    @Get("/health/primary")
    @Needs(Role.ANYONE)
    HttpResponse<Map<String, String>> primary() {
        return pair().map(SitePair::isPrimary).orElse(true)
                ? HttpResponse.ok(Map.of("status", "primary"))
                : HttpResponse.<Map<String, String>>status(HttpStatus.SERVICE_UNAVAILABLE)
                        .body(Map.of("status", "clients write at the other site"));
    }

    private interface Work<T> {
        T on(SitePair pair) throws IOException;
    }

    /** Where the administration API runs without the rest of the appliance. */
    static TierException withoutSites() {
        return new TierException(
                "this server cannot work with a second site; ask one that \"spillway serve\" has started");
    }

    private <T> T withPair(Work<T> work) throws TierException {
        try {
            return work.on(pair().orElseThrow(SiteController::withoutSites));
        } catch (IOException | IllegalStateException e) {
            throw new TierException(String.valueOf(e.getMessage()), e);
        }
    }

    private static SiteAnswer toAnswer(PairStatus status, long left, @Nullable AssessmentAnswer assessment) {
        return new SiteAnswer(SiteAnswer.Role.valueOf(status.site().role().name()), status.site().name(),
                status.site().endpoints().isEmpty()
                        ? null
                        : status.site().endpoints().stream().map(URI::toString).collect(Collectors.joining(",")),
                status.site().epoch(),
                status.site().buckets(), status.heard().orElse(null), status.complete(),
                status.buckets().entrySet().stream()
                        .map(bucket -> new BucketAnswer(bucket.getKey(), bucket.getValue().whole(),
                                bucket.getValue().lagMillis(), bucket.getValue().late(),
                                bucket.getValue().lateObjects().stream()
                                        .map(late -> new LateAnswer(late.key(), late.version(), late.reason(),
                                                late.since()))
                                        .toList(),
                                status.rules().isOrdered(new ContainerName(bucket.getKey())),
                                status.blocked().get(bucket.getKey())))
                        .toList(),
                status.alone(), status.kept(), status.problem().orElse(null), left, status.refused(), status.excluded(),
                status.losses(), status.peerRootKeys(), assessment, status.rules().unordered(),
                status.rules().limit().get("bandwidth"), status.rules().limit().get("zone"), null);
    }

    /** @param token the token that the peer must present; generated if omitted */
    @Serdeable
    record Invitation(@Nullable String token) {
        @Override
        public String toString() {
            return "an invitation";
        }
    }

    /**
     * The secondary site to add.
     *
     * @param endpoint the S3 URLs of its nodes, separated by commas
     * @param token its invitation token
     * @param self its name for this site; by default {@code primary}
     * @param shareCredentials whether it receives target credentials; by default false
     * @param patterns the buckets to replicate; by default none of the default namespace, and all of any other
     * @param bandwidth as in {@link Limit}, like {@code zone}
     */
    @Serdeable
    record NewSite(@Nullable String name, @Nullable String endpoint, @Nullable String token, @Nullable String self,
            @Nullable Boolean shareCredentials, @Nullable List<String> patterns, @Nullable String bandwidth,
            @Nullable String zone) {
        @Override
        public String toString() {
            return "site " + name;
        }
    }

    /** @param endpoint of the other site's S3 port; one or several, as in {@link NewSite} */
    @Serdeable
    record Address(@Nullable String endpoint) {}

    /**
     * The selection of replicated buckets.
     *
     * @param patterns bucket name patterns, with * as a wildcard; unchanged if omitted
     * @param strict patterns of unordered buckets that are to be replicated in order again
     * @param again excluded buckets to replicate again
     * @param unordered names of further buckets whose later writes may overtake earlier ones
     */
    @Serdeable
    record Replicated(@Nullable List<String> patterns, @Nullable List<String> strict,
            @Nullable List<String> again, @Nullable List<String> add, @Nullable List<String> unordered) {}

    /**
     * The limit for replication: a {@code bandwidth} such as {@code 20MiB/s, 5MiB/s mon-fri 08:00-18:00}, with the
     * {@code zone} of its hours. What is left out stays; the word none lifts it.
     */
    @Serdeable
    record Limit(@Nullable String bandwidth, @Nullable String zone) {
        private Map<String, String> applyTo(Map<String, String> settings) throws TierException {
            Map<String, String> given = new HashMap<>();
            Optional.ofNullable(bandwidth).ifPresent(text -> given.put("bandwidth", text));
            Optional.ofNullable(zone).ifPresent(text -> given.put("zone", text));
            return TargetRateLimit.of(settings).withSettings(given).settings();
        }
    }

    /** @param buckets the buckets to stop replicating */
    @Serdeable
    record Ended(@Nullable List<String> buckets) {}

    /**
     * A request to fail over.
     *
     * @param lost whether the other site is gone and is not asked
     * @param accept the names of the losses to accept
     */
    @Serdeable
    record Promotion(@Nullable Boolean lost, @Nullable List<String> accept) {}

    /** @param accept the names of the losses to accept */
    @Serdeable
    record Acceptance(@Nullable List<String> accept) {}

    /**
     * How to verify the secondary.
     *
     * @param accept the names of the losses to accept
     * @param depth how much data to read: listing (not for a drill), sample or full; by default the least
     */
    @Serdeable
    record Verification(@Nullable List<String> accept, @Nullable String depth) {}

    private Optional<SitePair> pair() {
        return sitePairs.map(all -> all.of(RequestNamespace.current()));
    }
}
