package io.spillway.dashboard;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import gg.jte.generated.precompiled.JtesitesGenerated;
import gg.jte.generated.precompiled.part.JteinvitationGenerated;
import gg.jte.generated.precompiled.part.JtepromotionGenerated;
import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.MediaType;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Consumes;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.annotation.Produces;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.AssessmentAnswer;
import io.spillway.admin.SiteAnswer;
import io.spillway.admin.SiteAnswer.BucketAnswer;
import io.spillway.admin.SiteAnswer.DrillAnswer;
import io.spillway.admin.SiteAnswer.DrilledAnswer;
import io.spillway.admin.SiteAnswer.LateAnswer;
import io.spillway.admin.SiteAnswer.ProofAnswer;
import io.spillway.admin.SiteAnswer.ProvenAnswer;
import io.spillway.admin.SiteAnswer.Role;
import io.spillway.admin.SiteAnswer.SiteSettingsAnswer;
import io.spillway.admin.SiteHistoryAnswer;
import io.spillway.admin.call.AccountCalls;
import io.spillway.admin.call.ClusterCalls;
import io.spillway.admin.call.SiteCalls;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.verdict.Depth;
import io.spillway.cluster.api.verdict.SiteClaims;
import io.spillway.policy.scope.Glob;

/** Serves the page for site replication and failover. */
@Controller("/sites")
@ExecuteOn(TaskExecutors.BLOCKING)
@Produces(Visit.HTML_MEDIA_TYPE)
@Consumes(MediaType.APPLICATION_FORM_URLENCODED)
public class SitePages {

    @Get
    HttpResponse<String> sites(HttpRequest<?> request) throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        SiteAnswer site = visit.call(SiteCalls.status());
        Sites sites = new Sites(site,
                site.name() == null
                        ? new SiteSettingsAnswer(false, List.of(), List.of(), null)
                        : visit.call(SiteCalls.settings(false)),
                visit.call(SiteCalls.history()),
                TimeChart.replicationLagChart(visit.call(ClusterCalls.statistics("hour"))),
                Instant.now());
        return Visit.renderHtml(out -> JtesitesGenerated.render(out, null, visit, sites));
    }

    @Post("/invite")
    HttpResponse<String> invite(HttpRequest<?> request) throws UnreachableException, RefusedException {
        String token = PageAccess.currentVisit(request).call(SiteCalls.invite()).token();
        return Visit.renderHtml(out -> JteinvitationGenerated.render(out, null,
                "Enter this on the primary's Sites page, with this site's S3 endpoint.", token));
    }

    @Post("/pair")
    HttpResponse<String> pair(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        String pattern = form.getOrDefault("buckets", "").strip();
        PageAccess.currentVisit(request)
                .execute(SiteCalls.add(form.getOrDefault("name", ""), form.getOrDefault("endpoint", "").strip(),
                        form.getOrDefault("token", "").strip(), form.getOrDefault("self", ""),
                        form.containsKey("share"), pattern.isEmpty() ? List.of() : List.of(pattern), Map.of()));
        return Visit.reloadPage();
    }

    /** Adds a pattern to the selection, so that no replicated bucket is dropped. */
    @Post("/buckets")
    HttpResponse<String> replicate(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        String pattern = form.getOrDefault("pattern", "").strip();
        if (!pattern.contains("*") && Stream.of(visit.call(AccountCalls.usage()))
                .noneMatch(bucket -> NamespaceName.local(bucket.bucket()).equals(pattern))) {
            throw new RefusedException("There is no bucket \"" + pattern
                    + "\". Correct the name, or select future buckets with a pattern such as raw-*.", 400);
        }
        visit.execute(SiteCalls.replicate(Map.of("add", List.of(pattern))));
        return Visit.reloadPage();
    }

    @Post("/buckets/remove")
    HttpResponse<String> deselect(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        visit.execute(SiteCalls.replicate(visit.call(SiteCalls.status()).patterns().stream()
                .filter(pattern -> !pattern.equals(form.get("selected"))).toList()));
        return Visit.reloadPage();
    }

    @Post("/order")
    HttpResponse<String> changeOrder(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(SiteCalls.replicate(
                Map.of("unordered".equals(form.get("order")) ? "unordered" : "strict",
                        List.of(form.getOrDefault("bucket", "").strip()))));
        return Visit.reloadPage();
    }

    @Post("/limit")
    HttpResponse<String> limitBandwidth(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(SiteCalls.setRateLimit(Stream.of("bandwidth", "zone")
                .collect(Collectors.toMap(name -> name,
                        name -> Optional.ofNullable(form.get(name)).filter(text -> !text.isBlank()).orElse("none")))));
        return Visit.reloadPage();
    }

    @Post("/credentials")
    HttpResponse<String> setCredentialSharing(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(SiteCalls.shareCredentials("yes".equals(form.get("share"))));
        return Visit.reloadPage();
    }

    @Post("/resolve")
    HttpResponse<String> resolveSettingConflict(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request)
                .execute(SiteCalls.resolve(form.getOrDefault("setting", ""), form.getOrDefault("keep", "")));
        return Visit.reloadPage();
    }

    /** Compares the two sites, and reloads the page when done. */
    @Post("/compare")
    HttpResponse<String> verifyReplication(HttpRequest<?> request) throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(SiteCalls.verify(List.of(), Depth.LISTING));
        return Visit.reloadPage();
    }

    /** Tests whether the secondary is ready for failover. */
    @Post("/drill")
    HttpResponse<String> runFailoverDrill(HttpRequest<?> request) throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(SiteCalls.drill(List.of(), Depth.SAMPLE));
        return Visit.reloadPage();
    }

    /** Starts a catch-up, and shows the jobs. */
    @Post("/catch-up")
    HttpResponse<String> catchUp(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        String bucket = form.getOrDefault("bucket", "").strip();
        List<String> accepted = SiteClaims.CAUGHT_UP.acceptableLosses().stream()
                .filter(loss -> form.containsKey("accept-" + loss)).toList();
        PageAccess.currentVisit(request)
                .execute(SiteCalls.catchUp(bucket.isEmpty() ? List.of() : List.of(bucket), accepted));
        return Visit.redirectTo("/jobs");
    }

    /** Previews the consequences of promoting this site. */
    @Post("/promotion")
    HttpResponse<String> showPromotionForm(HttpRequest<?> request) throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        Promotion planned = new Promotion(visit.call(SiteCalls.status()), Instant.now());
        Promotion promotion = planned.isLost()
                ? new Promotion(planned.site().withNewerBackups(visit.call(SiteCalls.newerBackups())), planned.now())
                : planned;
        return Visit.renderHtml(out -> JtepromotionGenerated.render(out, null, visit, promotion));
    }

    /** Promotes this site to primary, in the mode that the user confirmed. */
    @Post("/promote")
    HttpResponse<String> promote(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        List<String> accepted = SiteClaims.PROMOTED.acceptableLosses().stream()
                .filter(loss -> form.containsKey("accept-" + loss)).toList();
        PageAccess.currentVisit(request).execute(SiteCalls.promote("yes".equals(form.get("lost")), accepted));
        return Visit.reloadPage();
    }

    /** The view model of the Sites page. */
    public record Sites(SiteAnswer site, SiteSettingsAnswer settings, SiteHistoryAnswer history, TimeChart lag,
            Instant now) {
        private static final int LATE_SHOWN = 200;

        public boolean isAlone() {
            return site.name() == null;
        }

        public boolean isWriting() {
            return site.role() == Role.WRITES;
        }

        public boolean isFollowing() {
            return site.role() == Role.FOLLOWS;
        }

        /** Returns whether this site was restored from a backup, so that an operator must choose the primary. */
        public boolean isRestored() {
            return site.role() == Role.RESTORED;
        }

        public String headline() {
            return switch (site.role()) {
                case WRITES -> "This site is the primary; " + site.describePeer() + " is the secondary.";
                case HANDS_OVER -> "Failover to site " + site.name() + " is in progress.";
                case RESTORED -> "This site was restored from a backup, and site " + site.name()
                        + " may have newer data.";
                case ALONE, FOLLOWS -> "This site is the secondary of site " + site.name() + ".";
            };
        }

        /** Returns the label for this site's role. */
        public String here() {
            return switch (site.role()) {
                case WRITES -> "primary";
                case HANDS_OVER -> "writes paused for failover";
                case RESTORED -> "read-only until you choose a primary";
                case ALONE, FOLLOWS -> "secondary, read-only";
            };
        }

        public String there() {
            return switch (site.role()) {
                case FOLLOWS -> "primary";
                case RESTORED -> "may have newer data";
                case ALONE, WRITES, HANDS_OVER -> "secondary, read-only";
            };
        }

        /** Returns the patterns that select none of this site's buckets. */
        public List<String> unmatchedPatterns() {
            List<String> names = Stream.of(site.buckets().stream().map(BucketAnswer::name).toList(), site.alone(),
                    site.kept()).flatMap(List::stream).map(NamespaceName::local).toList();
            return site.patterns().stream()
                    .filter(pattern -> isWriting() && names.stream().noneMatch(new Glob(pattern)::matches))
                    .toList();
        }

        public List<Late> late() {
            return site.buckets().stream().flatMap(bucket -> bucket.lateObjects().stream().map(
                    object -> new Late(bucket.name(), object))).limit(LATE_SHOWN).toList();
        }

        public long lateObjects() {
            return site.buckets().stream().mapToLong(BucketAnswer::late).sum();
        }

    }

    /** An object whose data is missing at the secondary. */
    public record Late(String bucket, LateAnswer object) {}

    /** Returns the label for a bucket's replication state. */
    public static String describeReplicationState(BucketAnswer bucket) {
        return bucket.describeState(Words::duration);
    }

    public static long totalVerifiedSlots(ProofAnswer proof) {
        return proof.buckets().stream().mapToLong(ProvenAnswer::slots).sum();
    }

    public static long totalVerifiedBytes(ProofAnswer proof) {
        return proof.buckets().stream().mapToLong(ProvenAnswer::bytes).sum();
    }

    /** Describes how many versions differed, as an upper bound, since sites compare a thousand versions at a time. */
    public static String describeRepairs(ProofAnswer proof) {
        long stretches = proof.buckets().stream().mapToLong(ProvenAnswer::mended).sum();
        return stretches == 0 ? "nothing" : "up to " + Words.count(1000 * stretches, "version");
    }

    /** Returns the verdict of a failover drill, with its reasons. */
    public static String describeDrillResult(DrillAnswer drill) {
        String headline = drill.assessment() != null
                ? drill.assessment().headline()
                : drill.ready() ? SiteClaims.FAILOVER_READY.affirmed() : SiteClaims.FAILOVER_READY.denied();
        return drill.findings().isEmpty() ? headline : headline + ": " + String.join("; ", drill.findings());
    }

    /** Returns the verdict of a verification, with its reasons. */
    public static String describeVerification(ProofAnswer proof) {
        AssessmentAnswer assessment = proof.assessment();
        if (assessment == null || !assessment.claim().equals(SiteClaims.IN_SYNC.id())) {
            return proof.equal() ? SiteClaims.IN_SYNC.affirmed() : SiteClaims.IN_SYNC.denied();
        }
        List<String> reasons = assessment.checks().stream().flatMap(check -> Stream.ofNullable(check.reason()))
                .toList();
        return assessment.headline() + (reasons.isEmpty() ? "" : ": " + String.join("; ", reasons));
    }

    public static long read(DrillAnswer drill) {
        return drill.buckets().stream().mapToLong(DrilledAnswer::read).sum();
    }

    /**
     * The consequences of promoting this site to primary.
     *
     * @param site the current replication status
     */
    public record Promotion(SiteAnswer site, Instant now) {
        /** The other site counts as reachable for this long after its last message. */
        private static final Duration PEER_TIMEOUT = Duration.ofSeconds(5);

        /** Whether the other site does not answer, so that it cannot hand anything over. */
        public boolean isLost() {
            return site.heard() == null || site.heard().plus(PEER_TIMEOUT).isBefore(now);
        }

        /** Describes the writes that a forced failover loses in any case. */
        public String missing() {
            return "Writes that site " + site.name() + " accepted after " + Words.formatTimeWithSeconds(site.complete())
                    + " are missing here.";
        }

        /** Returns whether a planned failover may be refused unless the operator accepts a loss. */
        public boolean hasLosses() {
            return site.losses() != null && !site.losses().isEmpty();
        }
    }
}
