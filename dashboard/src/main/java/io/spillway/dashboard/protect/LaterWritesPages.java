package io.spillway.dashboard.protect;

import java.util.Map;
import java.util.function.LongFunction;

import gg.jte.generated.precompiled.protect.JtelaterGenerated;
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
import io.micronaut.http.annotation.QueryValue;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.Call;
import io.spillway.admin.LaterWritesAnswer;
import io.spillway.admin.call.ProtectionCalls;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.dashboard.Visit;
import org.jspecify.annotations.Nullable;

/** Serves the page of the writes that a restore has set aside. */
@Controller("/protection/{bucket}/later-writes")
@ExecuteOn(TaskExecutors.BLOCKING)
@Produces(Visit.HTML_MEDIA_TYPE)
@Consumes(MediaType.APPLICATION_FORM_URLENCODED)
public class LaterWritesPages {
    @Get
    HttpResponse<String> list(HttpRequest<?> request, @PathVariable String bucket,
            @QueryValue(defaultValue = "0") long after) throws UnreachableException, RefusedException {
        Visit visit = ProtectionPages.visitInBucketNamespace(request, bucket);
        LaterWritesAnswer page = visit.call(ProtectionCalls.laterWrites(bucket, after));
        return Visit.renderHtml(out -> JtelaterGenerated.render(out, null, visit, NamespaceName.local(bucket), page));
    }

    @Post("/take")
    HttpResponse<String> take(HttpRequest<?> request, @PathVariable String bucket,
            @Nullable @Body Map<String, String> form) throws UnreachableException, RefusedException {
        boolean replace = form != null && form.containsKey("replace");
        return settle(request, bucket, after -> ProtectionCalls.takeLaterWrites(bucket, "", replace, after));
    }

    @Post("/discard")
    HttpResponse<String> discard(HttpRequest<?> request, @PathVariable String bucket)
            throws UnreachableException, RefusedException {
        return settle(request, bucket, after -> ProtectionCalls.discardLaterWrites(bucket, "", after));
    }

    /** Settles every page. The reloaded list shows the writes that stay. */
    private static HttpResponse<String> settle(HttpRequest<?> request, String bucket,
            LongFunction<Call<LaterWritesAnswer>> pageAfter) throws UnreachableException, RefusedException {
        Visit visit = ProtectionPages.visitInBucketNamespace(request, bucket);
        Long after = 0L;
        while (after != null) {
            after = visit.call(pageAfter.apply(after)).next();
        }
        return Visit.reloadPage();
    }
}
