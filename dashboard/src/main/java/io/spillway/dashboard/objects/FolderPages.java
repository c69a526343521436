package io.spillway.dashboard.objects;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import gg.jte.generated.precompiled.objects.JtebucketGenerated;
import gg.jte.generated.precompiled.objects.JterowsGenerated;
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
import io.spillway.admin.FolderAnswer;
import io.spillway.admin.ListingAnswer;
import io.spillway.admin.call.S3Calls;
import io.spillway.dashboard.PageAccess;
import io.spillway.dashboard.PageAccess.ForTenants;
import io.spillway.dashboard.Places;
import io.spillway.dashboard.Visit;
import io.spillway.dashboard.Words;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

import static io.spillway.admin.AdminClient.encode;

/** Browses, searches and exports the keys of a bucket. */
@Controller("/objects/{bucket}")
@ExecuteOn(TaskExecutors.BLOCKING)
@Produces(Visit.HTML_MEDIA_TYPE)
@Consumes(MediaType.APPLICATION_FORM_URLENCODED)
public class FolderPages {
    static final int PAGE_SIZE = 100;
    private static final int EXPORT_PAGE_SIZE = 1000;

    /**
     * The rows of a page.
     *
     * @param page null while a scan is pending, or if there is a {@code problem}
     */
    public record Listing(Folder folder, @Nullable FolderAnswer page, Places places, String problem) {
        /** Briefly describes the policy's next action on the object. */
        public String describeNextMove(ListingAnswer.Entry object) {
            if (object.lost()) {
                return "upload it again, or delete it";
            }
            if (object.moving()) {
                return object.target() != null && object.here() ? "local copy awaits release" : "moving";
            }
            String due = object.due() == null || object.due().isBefore(Instant.now())
                    ? "due now"
                    : Words.formatTime(object.due());
            return object.step() == null ? "stays" : object.step() + ", " + due;
        }
    }

    /** A scan can take seconds, so the page comes first and then requests its rows. */
    @Get
    @ForTenants
    HttpResponse<String> page(HttpRequest<?> request, @PathVariable String bucket)
            throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        ContentPages.allowContent(request);
        Folder folder = Folder.of(request, bucket);
        Listing listing = folder.isFlat()
                ? new Listing(folder, null, new Places(List.of()), "")
                : list(visit, folder, "quick");
        Deletion deletion = Deletion.of(visit, bucket, folder.prefix());
        return Visit.renderHtml(out -> JtebucketGenerated.render(out, null, visit, listing, deletion));
    }

    @Get("/rows")
    @ForTenants
    HttpResponse<String> rows(HttpRequest<?> request, @PathVariable String bucket)
            throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        Listing listing = list(visit, Folder.of(request, bucket),
                request.getParameters().getFirst("sizes").orElse("quick"));
        return Visit.renderHtml(out -> JterowsGenerated.render(out, null, visit, listing));
    }

    /** A key that may not list may still upload, so the refusal does not replace the page. */
    private static Listing list(Visit visit, Folder folder, String sizes)
            throws UnreachableException, RefusedException {
        Places places = visit.isTenant() ? new Places(List.of()) : Places.of(visit);
        try {
            return new Listing(folder, visit.call(folder.listingCall(PAGE_SIZE, sizes)), places, "");
        } catch (RefusedException e) {
            if (e.status() != HttpStatus.FORBIDDEN.getCode()) {
                throw e;
            }
            return new Listing(folder, null, places, String.valueOf(e.getMessage()));
        }
    }

    @Post("/folders")
    @ForTenants
    HttpResponse<String> create(HttpRequest<?> request, @PathVariable String bucket, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        String name = form.getOrDefault("name", "").strip();
        if (name.isEmpty()) {
            throw new RefusedException("Enter a name for the folder.", 400);
        }
        String prefix = Folder.of(request, bucket).directory() + name + (name.endsWith("/") ? "" : "/");
        PageAccess.currentVisit(request).execute(S3Calls.send("PUT", bucket, prefix, "", ""));
        return Visit.redirectTo(Folder.at(bucket, prefix).link());
    }

    /** Streams all current objects under the prefix that match the search. A failure aborts the download. */
    @Get("/export")
    @ForTenants
    HttpResponse<Flux<byte[]>> exportCsv(HttpRequest<?> request, @PathVariable String bucket)
            throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        Folder all = Folder.of(request, bucket).withView("name");
        Flux<byte[]> csv = Flux.just(visit.call(all.listingCall(EXPORT_PAGE_SIZE)))
                .expand(page -> page.cursor().isEmpty()
                        ? Mono.empty()
                        : Mono.fromCallable(
                                () -> visit.call(all.withCursor(page.cursor()).listingCall(EXPORT_PAGE_SIZE)))
                                .subscribeOn(Schedulers.boundedElastic()))
                .map(page -> page.objects().stream().map(FolderPages::csvRow).collect(Collectors.joining()))
                .startWith("key,size,last_modified,storage_class\r\n")
                .map(text -> text.getBytes(StandardCharsets.UTF_8));
        return HttpResponse.ok(csv).contentType("text/csv;charset=utf-8").header("Content-Disposition",
                "attachment; filename=" + encode(bucket) + ".csv");
    }

    private static String csvRow(FolderAnswer.FolderEntry object) {
        // A spreadsheet would evaluate a key that begins like a formula.
        String key = "=+-@\t\r".indexOf(object.key().charAt(0)) < 0 ? object.key() : "'" + object.key();
        return "\"" + key.replace("\"", "\"\"") + "\"," + object.size() + "," + object.modified() + ","
                + object.storageClass() + "\r\n";
    }
}
