package io.spillway.appliance.admin;

import java.nio.file.Path;
import java.util.regex.Pattern;

import io.micronaut.context.annotation.Requires;
import io.micronaut.core.order.Ordered;
import io.micronaut.http.HttpMethod;
import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Filter;
import io.micronaut.http.annotation.RequestFilter;
import io.micronaut.http.annotation.ServerFilter;
import io.micronaut.web.router.RouteAttributes;
import io.spillway.admin.ErrorAnswer;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.appliance.node.NodeFolders;
import io.spillway.appliance.node.ReadOnlyView;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.datadirectory.DataDirectory;
import io.spillway.cluster.directory.container.UnfinishedBuckets;
import io.spillway.dashboard.PageAccess;
import org.jspecify.annotations.Nullable;

/**
 * Refuses every change to a {@link ReadOnlyView} but exports, and access keys with which to read it. A node whose
 * restore has unfinished buckets also accepts targets, which the restore may need.
 */
@ServerFilter(Filter.MATCH_ALL_PATTERN)
@Requires(beans = DataDirectory.class)
final class ReadOnlyFilter implements Ordered {
    private static final Pattern ALLOWED_PATHS = Pattern.compile("/v1/(exports|transfers/[^/]+/[a-z]+|keys(/[^/]+)?)");

    private static final Pattern TARGET_PATHS = Pattern.compile("/v1/targets(/(locations|paces|take-overs))?");

    private final boolean isReadOnlyView;
    private final Path directory;
    private volatile boolean mayBeRestoring = true;

    ReadOnlyFilter(DataDirectory directory) {
        this.isReadOnlyView = ReadOnlyView.isAt(directory.path());
        this.directory = directory.path().resolve(NodeFolders.DIRECTORY);
    }

    private boolean isRestoring() {
        if (mayBeRestoring && new UnfinishedBuckets(directory).all().isEmpty()) {
            mayBeRestoring = false;
        }
        return mayBeRestoring;
    }

    @RequestFilter
    @Nullable
    HttpResponse<?> refuseChanges(HttpRequest<?> request) {
        if ((!isReadOnlyView && (!isRestoring() || TARGET_PATHS.matcher(request.getPath()).matches()))
                || request.getMethod() == HttpMethod.GET || PageAccess.isDashboardRequest(request)
                || ALLOWED_PATHS.matcher(request.getPath()).matches()
                || RouteAttributes.getRouteMatch(request)
                        .flatMap(route -> route.getAnnotationMetadata().enumValue(AccessFilter.Needs.class, Role.class))
                        .filter(Role.VIEWER::equals).isPresent()) {
            return null;
        }
        return HttpResponse.status(HttpStatus.CONFLICT)
                .body(new ErrorAnswer(isReadOnlyView
                        ? String.valueOf(ObjectStoreException.ReadOnly.backupView().getMessage())
                        : "the restore is not finished; repeat this after: spillway job wait restore"));
    }

    /** Behind {@link AccessFilter}, so that strangers learn nothing. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE + 2;
    }
}
