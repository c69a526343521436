package io.spillway.appliance.admin;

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
import io.spillway.appliance.node.ReadOnlyView;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.datadirectory.DataDirectory;
import io.spillway.dashboard.PageAccess;
import org.jspecify.annotations.Nullable;

/** Refuses every change to a {@link ReadOnlyView} but exports, and access keys with which to read it. */
@ServerFilter(Filter.MATCH_ALL_PATTERN)
@Requires(beans = DataDirectory.class)
final class ReadOnlyFilter implements Ordered {
    private static final Pattern ALLOWED_PATHS = Pattern.compile("/v1/(exports|transfers/[^/]+/[a-z]+|keys(/[^/]+)?)");

    private final boolean isReadOnlyView;

    ReadOnlyFilter(DataDirectory directory) {
        this.isReadOnlyView = ReadOnlyView.isAt(directory.path());
    }

    @RequestFilter
    @Nullable
    HttpResponse<?> refuseChanges(HttpRequest<?> request) {
        if (!isReadOnlyView || request.getMethod() == HttpMethod.GET || PageAccess.isDashboardRequest(request)
                || ALLOWED_PATHS.matcher(request.getPath()).matches()
                || RouteAttributes.getRouteMatch(request)
                        .flatMap(route -> route.getAnnotationMetadata().enumValue(AccessFilter.Needs.class, Role.class))
                        .filter(Role.VIEWER::equals).isPresent()) {
            return null;
        }
        return HttpResponse.status(HttpStatus.CONFLICT)
                .body(new ErrorAnswer(String.valueOf(ObjectStoreException.ReadOnly.backupView().getMessage())));
    }

    /** Behind {@link AccessFilter}, so that strangers learn nothing. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE + 2;
    }
}
