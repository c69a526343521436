package io.spillway.appliance.admin.request;

import java.util.List;

import io.micronaut.core.order.Ordered;
import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.MutableHttpResponse;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.RequestFilter;
import io.micronaut.http.annotation.ResponseFilter;
import io.micronaut.http.annotation.ServerFilter;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.micronaut.web.router.RouteAttributes;
import io.micronaut.web.router.UriRouteInfo;
import io.spillway.admin.ErrorAnswer;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a request with a mistake in its fields before a controller sees it, and names ignored fields in a Warning
 * header.
 */
@ServerFilter("/v1/**")
final class FieldFilter implements Ordered {
    private static final String WARNING_ATTRIBUTE = "spillway.warning";
    /** Keeps the header short. */
    private static final int MAX_NAMED = 10;

    @RequestFilter
    @ExecuteOn(TaskExecutors.BLOCKING)
    @Nullable
    HttpResponse<?> checkRequestFields(HttpRequest<?> request, @Body byte @Nullable [] body) {
        if (!(RouteAttributes.getRouteInfo(request).orElse(null) instanceof UriRouteInfo<?, ?> route)
                || !route.getUriMatchTemplate().toString().startsWith("/v1/")) {
            return null;
        }
        try {
            List<String> ignored = new RouteFields(route).check(request.getParameters(),
                    body == null ? new byte[0] : body);
            if (!ignored.isEmpty()) {
                request.setAttribute(WARNING_ATTRIBUTE, String.join(", ", ignored.stream().limit(MAX_NAMED).toList()));
            }
            return null;
        } catch (BadRequestException e) {
            return HttpResponse.badRequest(new ErrorAnswer(String.valueOf(e.getMessage())));
        }
    }

    @ResponseFilter
    void warn(HttpRequest<?> request, MutableHttpResponse<?> response) {
        request.getAttribute(WARNING_ATTRIBUTE, String.class)
                .ifPresent(names -> response.header("Warning", "299 - \"ignored unknown fields: " + names + "\""));
    }

    /** Runs after authentication and forwarding, because the node that executes a request knows its fields. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE + 3;
    }
}
