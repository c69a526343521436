package io.spillway.dashboard.objects;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import gg.jte.generated.precompiled.objects.JtesettingsGenerated;
import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.MediaType;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Consumes;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.PathVariable;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.annotation.Produces;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.BucketAnswer;
import io.spillway.admin.FolderAnswer;
import io.spillway.admin.S3Answer;
import io.spillway.admin.SiteAnswer;
import io.spillway.admin.StatusAnswer;
import io.spillway.admin.call.AccountCalls;
import io.spillway.admin.call.ClusterCalls;
import io.spillway.admin.call.S3Calls;
import io.spillway.admin.call.SiteCalls;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.dashboard.Overwrite;
import io.spillway.dashboard.PageAccess;
import io.spillway.dashboard.PageAccess.ForTenants;
import io.spillway.dashboard.Visit;

import static io.spillway.admin.AdminClient.encode;

/** Shows and changes the configuration of a bucket. */
@Controller("/objects/{bucket}")
@ExecuteOn(TaskExecutors.BLOCKING)
@Produces(Visit.HTML_MEDIA_TYPE)
@Consumes(MediaType.APPLICATION_FORM_URLENCODED)
public class BucketSettingsPages {
    private static final List<String> EDITABLE_SETTINGS = List.of("versioning", "object-lock", "encryption",
            "lifecycle",
            "publicAccessBlock", "policy", "cors");
    private static final List<String> READ_ONLY = List.of("website", "logging", "inventory");
    private static final S3Answer NONE = new S3Answer("", "");

    /**
     * One S3 subresource of the bucket.
     *
     * @param problem why it cannot be read; empty if it can
     */
    public record Setting(String bucket, String kind, S3Answer answer, String problem) {
        public String action() {
            return "/objects/" + encode(bucket) + "/settings/" + kind;
        }

        public String elementText(String element) {
            return answer.text(element);
        }

        public String document() {
            return kind.equals("policy") ? answer.body() : S3Answer.indent(answer.body());
        }
    }

    /** The settings that S3 does not cover, which tenants do not see. */
    public record Administration(FolderAnswer bucket, BucketAnswer quota, SiteAnswer site,
            List<StatusAnswer.Warning> failedReports) {}

    @Get("/settings")
    @ForTenants
    HttpResponse<String> page(HttpRequest<?> request, @PathVariable String bucket)
            throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        Administration administration = visit.isTenant()
                ? null
                : new Administration(visit.call(Folder.at(bucket, "").listingCall(1)),
                        visit.call(AccountCalls.bucketQuota(bucket)), visit.call(SiteCalls.status()),
                        failedReports(visit, bucket));
        Map<String, Setting> settings = new HashMap<>();
        if (visit.mayUseS3()) {
            for (String kind : Stream.concat(EDITABLE_SETTINGS.stream(), READ_ONLY.stream()).toList()) {
                settings.put(kind, loadSetting(visit, bucket, kind));
            }
        }
        return Visit.renderHtml(out -> JtesettingsGenerated.render(out, null, visit, bucket, settings, administration));
    }

    private static List<StatusAnswer.Warning> failedReports(Visit visit, String bucket)
            throws UnreachableException, RefusedException {
        String subject = "(access logs|inventory .+) of bucket " + Pattern.quote(visit.namespace().qualify(bucket));
        return visit.call(ClusterCalls.status()).alarms().stream().filter(alarm -> alarm.subject().matches(subject))
                .toList();
    }

    private static Setting loadSetting(Visit visit, String bucket, String kind)
            throws UnreachableException, RefusedException {
        try {
            return new Setting(bucket, kind, read(visit, bucket, kind), "");
        } catch (RefusedException e) {
            if (e.status() == HttpStatus.UNAUTHORIZED.getCode() || e.status() == HttpStatus.NOT_FOUND.getCode()) {
                throw e;
            }
            return new Setting(bucket, kind, NONE, String.valueOf(e.getMessage()));
        }
    }

    private static S3Answer read(Visit visit, String bucket, String kind)
            throws UnreachableException, RefusedException {
        try {
            return visit.call(S3Calls.read(bucket, kind));
        } catch (RefusedException e) {
            // Every bucket has a versioning state, so a 404 for that means that the bucket does not exist.
            if (e.status() != HttpStatus.NOT_FOUND.getCode() || kind.equals("versioning")) {
                throw e;
            }
            return NONE;
        }
    }

    /** Stores the text of an editor, or the document that the form's fields describe. */
    @Post("/settings/{kind}")
    @ForTenants
    HttpResponse<String> save(HttpRequest<?> request, @PathVariable String bucket, @PathVariable String kind,
            @Body Map<String, String> form) throws UnreachableException, RefusedException {
        if (!EDITABLE_SETTINGS.contains(kind)) {
            throw new RefusedException("The dashboard cannot change this setting; use an S3 client.", 404);
        }
        Visit visit = PageAccess.currentVisit(request);
        if (form.containsKey(Overwrite.FIELD)) {
            Overwrite.askFirst(request, form, "This setting",
                    Optional.of(new Setting(bucket, kind, read(visit, bucket, kind), "").document()));
        }
        String document = form.containsKey("editor")
                ? form.getOrDefault("document", "").strip()
                : BucketDocuments.of(kind, name -> form.getOrDefault(name, ""), read(visit, bucket, kind));
        if (document.isEmpty() && (kind.equals("versioning") || kind.equals("object-lock"))) {
            throw new RefusedException("S3 does not allow removing this setting.", 400);
        }
        visit.execute(S3Calls.send(document.isEmpty() ? "DELETE" : "PUT", bucket, "", kind, document));
        return Visit.reloadPage();
    }

    /**
     * Never resumes an ended replication, because the secondary would delete objects of which it may hold the only
     * copy.
     */
    @Post("/replication/start")
    HttpResponse<String> startReplication(HttpRequest<?> request, @PathVariable String bucket)
            throws UnreachableException, RefusedException {
        SiteAnswer site = PageAccess.currentVisit(request).call(SiteCalls.replicate(Map.of("add", List.of(bucket))));
        if (site.buckets().stream()
                .noneMatch(replicated -> NamespaceName.local(replicated.name()).equals(NamespaceName.local(bucket)))) {
            throw new RefusedException(
                    "Replication of this bucket was ended. Resuming deletes from the secondary what this site no"
                            + " longer has; to do so, run: spillway site replicate --again "
                            + bucket,
                    409);
        }
        return Visit.reloadPage();
    }

    @Post("/replication/stop")
    HttpResponse<String> stopReplication(HttpRequest<?> request, @PathVariable String bucket)
            throws UnreachableException, RefusedException {
        PageAccess.currentVisit(request).execute(SiteCalls.endReplication(List.of(bucket)));
        return Visit.reloadPage();
    }
}
