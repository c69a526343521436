package io.spillway.dashboard;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
import io.spillway.admin.SiteAnswer;
import io.spillway.admin.SiteAnswer.BucketAnswer;
import io.spillway.admin.SiteAnswer.DrillAnswer;
import io.spillway.admin.SiteAnswer.DrilledAnswer;
import io.spillway.admin.SiteAnswer.LateAnswer;
import io.spillway.admin.SiteAnswer.ProofAnswer;
import io.spillway.admin.SiteAnswer.ProvenAnswer;
import io.spillway.admin.SiteAnswer.SiteSettingsAnswer;
import io.spillway.admin.SiteHistoryAnswer;
import io.spillway.admin.call.ClusterCalls;
import io.spillway.admin.call.SiteCalls;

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
                        ? new SiteSettingsAnswer(false, List.of(), List.of())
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
                        form.containsKey("share"), pattern.isEmpty() ? List.of() : List.of(pattern)));
        return Visit.reloadPage();
    }

    /** Adds a pattern to the selection, so that no replicated bucket is dropped. */
    @Post("/buckets")
    HttpResponse<String> replicate(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        visit.execute(SiteCalls.replicate(Stream.concat(visit.call(SiteCalls.status()).patterns().stream(),
                Stream.of(form.getOrDefault("pattern", "").strip())).distinct().toList()));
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
        PageAccess.currentVisit(request).execute(SiteCalls.verify());
        return Visit.reloadPage();
    }

    /** Tests whether the secondary is ready for failover. */
    @Post("/drill")
    HttpResponse<String> runFailoverDrill(HttpRequest<?> request) throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(SiteCalls.drill());
        return Visit.reloadPage();
    }

    /** Previews the consequences of promoting this site. */
    @Post("/promotion")
    HttpResponse<String> showPromotionForm(HttpRequest<?> request) throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        Promotion promotion = new Promotion(visit.call(SiteCalls.status()), Instant.now());
        return Visit.renderHtml(out -> JtepromotionGenerated.render(out, null, visit, promotion));
    }

    /** Promotes this site to primary, in the mode that the user confirmed. */
    @Post("/promote")
    HttpResponse<String> promote(HttpRequest<?> request, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(SiteCalls.promote("yes".equals(form.get("lost"))));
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
            return site.role().equals("WRITES");
        }

        public boolean isFollowing() {
            return site.role().equals("FOLLOWS");
        }

        /** Returns whether this site was restored from a backup, so that an operator must choose the primary. */
        public boolean isRestored() {
            return site.role().equals("RESTORED");
        }

        public String headline() {
            return switch (site.role()) {
                case "WRITES" -> "This site is the primary; site " + site.name() + " is the secondary.";
                case "HANDS_OVER" -> "Failover to site " + site.name() + " is in progress.";
                case "RESTORED" -> "This site was restored from a backup, and site " + site.name()
                        + " may have newer data.";
                default -> "This site is the secondary of site " + site.name() + ".";
            };
        }

        /** Returns the label for this site's role. */
        public String here() {
            return switch (site.role()) {
                case "WRITES" -> "primary";
                case "HANDS_OVER" -> "writes paused for failover";
                case "RESTORED" -> "read-only until you choose a primary";
                default -> "secondary, read-only";
            };
        }

        public String there() {
            return switch (site.role()) {
                case "FOLLOWS" -> "primary";
                case "RESTORED" -> "may have newer data";
                default -> "secondary, read-only";
            };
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
        return !bucket.whole()
                ? "syncing"
                : bucket.lagMillis() > 1000
                        ? Words.duration(Duration.ofMillis(bucket.lagMillis())) + " behind"
                        : "up to date";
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

    /** Returns a failover drill's first finding, or says that the site is ready. */
    public static String describeDrillResult(DrillAnswer drill) {
        return drill.ready()
                ? "ready for failover"
                : drill.findings().stream().findFirst()
                        .orElse("not ready for failover");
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

        /** Describes the data that this site would lack if the other site were lost. */
        public List<String> missing() {
            long late = site.buckets().stream().mapToLong(BucketAnswer::late).sum();
            // On the primary, an incomplete bucket is incomplete only at the other site.
            List<String> unfinished = site.buckets().stream()
                    .filter(bucket -> !bucket.whole() && "FOLLOWS".equals(site.role())).map(BucketAnswer::name)
                    .toList();
            return Stream
                    .of("Writes that site " + site.name() + " accepted after "
                            + Words.formatTimeWithSeconds(site.complete())
                            + " are missing here.",
                            late == 0
                                    ? null
                                    : Words.count(late, "object") + (late == 1 ? " has" : " have")
                                            + " not been fully replicated, and cannot be read.",
                            unfinished.isEmpty()
                                    ? null
                                    : "These buckets were not fully replicated, and are read-only until the other"
                                            + " site is back: "
                                            + Words.list(unfinished) + ".")
                    .filter(Objects::nonNull).toList();
        }
    }
}
