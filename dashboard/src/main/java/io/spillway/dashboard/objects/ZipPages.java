package io.spillway.dashboard.objects;

import java.io.InputStream;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpResponse;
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
import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.Call;
import io.spillway.admin.call.S3Calls;
import io.spillway.dashboard.DownloadTickets;
import io.spillway.dashboard.PageAccess;
import io.spillway.dashboard.PageAccess.ForTenants;
import io.spillway.dashboard.Visit;

/**
 * Downloads a selection. A browser saves only what it navigates to, and a selection does not fit a URL, so it waits
 * under a ticket in between.
 */
@Controller("/objects/{bucket}/zip")
@ExecuteOn(TaskExecutors.BLOCKING)
@Produces(Visit.HTML_MEDIA_TYPE)
@Consumes(MediaType.APPLICATION_FORM_URLENCODED)
public class ZipPages {
    private final DownloadTickets tickets;

    ZipPages(DownloadTickets tickets) {
        this.tickets = tickets;
    }

    @Post
    @ForTenants
    HttpResponse<String> prepareDownload(HttpRequest<?> request, @PathVariable String bucket,
            @Body Map<String, String> form)
            throws RefusedException {
        List<String> keys = selectedKeys(bucket, form, "object-");
        List<String> folders = selectedKeys(bucket, form, "folder-");
        String ticket = tickets.issue(String.join("\n", encode(List.of(Folder.of(request, bucket).directory())),
                encode(keys), encode(folders)));
        return Visit.redirectTo("/objects/" + AdminClient.encode(bucket) + "/zip/" + ticket);
    }

    @Get(value = "/{ticket}", headRoute = false)
    @ForTenants
    HttpResponse<InputStream> download(HttpRequest<?> request, @PathVariable String bucket, @PathVariable String ticket)
            throws UnreachableException, RefusedException {
        String[] lines = tickets.redeem(ticket).orElseThrow(
                () -> new RefusedException("this download cannot be repeated; select the objects again", 404))
                .split("\n", 3);
        Call<InputStream> selection = S3Calls.archive(bucket, decode(lines[0]).getFirst(), decode(lines[1]),
                decode(lines[2]));
        return HttpResponse.ok(PageAccess.currentVisit(request).open(selection)).contentType("application/zip")
                .header("Content-Disposition", "attachment; filename=" + AdminClient.encode(bucket) + ".zip");
    }

    /** Each name follows a space, so that an empty name differs from an empty list. */
    private static String encode(List<String> names) {
        return names.stream().map(name -> " " + URLEncoder.encode(name, StandardCharsets.UTF_8))
                .collect(Collectors.joining());
    }

    private static List<String> decode(String line) {
        return Stream.of(line.split(" ", -1)).skip(1).map(name -> URLDecoder.decode(name, StandardCharsets.UTF_8))
                .toList();
    }

    private static List<String> selectedKeys(String bucket, Map<String, String> form, String kind)
            throws RefusedException {
        List<String> names = ChangePages.parseSelection(bucket, form, kind).stream().map(ObjectLink::key).toList();
        if (names.size() > FolderPages.PAGE_SIZE || names.stream().anyMatch(name -> name.length() > 1024)) {
            throw new RefusedException("The selection is malformed; reload the page.", 400);
        }
        return names;
    }
}
