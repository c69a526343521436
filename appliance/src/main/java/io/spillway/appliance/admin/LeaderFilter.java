package io.spillway.appliance.admin;

import java.io.IOException;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.micronaut.context.annotation.Requires;
import io.micronaut.core.order.Ordered;
import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.MutableHttpResponse;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Filter;
import io.micronaut.http.annotation.RequestFilter;
import io.micronaut.http.annotation.ServerFilter;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.spillway.admin.ErrorAnswer;
import io.spillway.membership.AdminRequestHandler;
import io.spillway.membership.ClusterMembership;
import org.jspecify.annotations.Nullable;

/**
 * Forwards API requests to the leader, which runs policies, moves and repairs. Dashboard pages are rendered locally.
 */
@ServerFilter(Filter.MATCH_ALL_PATTERN)
@Requires(beans = ClusterMembership.class)
final class LeaderFilter implements Ordered {
    private static final Set<String> FORWARDED_HEADERS = Set.of("authorization", "content-type", "accept");

    private final ClusterMembership membership;
    private final LocalAdminApi api;

    LeaderFilter(ClusterMembership membership, LocalAdminApi api) {
        this.membership = membership;
        this.api = api;
    }

    @RequestFilter
    @ExecuteOn(TaskExecutors.BLOCKING)
    @Nullable
    HttpResponse<?> forward(HttpRequest<?> request, @Body byte @Nullable [] body) {
        URI uri = request.getUri();
        String path = uri.getRawPath();
        if (!membership.isTogether() || !path.startsWith(LocalAdminApi.ROUTE_PREFIX)
                || path.startsWith(UpgradeController.ROUTE_PATH)
                || path.equals("/v1/audit")
                || path.startsWith(TenantFilter.ROUTE_PREFIX + "/endpoint")) {
            return null;
        }
        Map<String, String> headers = new HashMap<>();
        FORWARDED_HEADERS.forEach(name -> Optional.ofNullable(request.getHeaders().get(name))
                .ifPresent(value -> headers.put(name, value)));
        headers.put(LocalAdminApi.SECURE_HEADER, Boolean.toString(api.clientOf(request).secure()));
        try {
            return membership.forwarding().forwardAdminRequest(new AdminRequestHandler.Request(request.getMethodName(),
                    uri.getRawQuery() == null ? path : path + "?" + uri.getRawQuery(), api.clientAddress(request),
                    headers,
                    body == null ? new byte[0] : body)).map(answer -> {
                        AccessFilter.skipAudit(request);
                        return toHttpResponse(answer);
                    }).orElse(null);
        } catch (IOException e) {
            AccessFilter.skipAudit(request);
            return HttpResponse.status(HttpStatus.SERVICE_UNAVAILABLE).body(new ErrorAnswer(
                    "the leader does not answer (" + e.getMessage() + "); try again in a few seconds"));
        }
    }

    private static HttpResponse<?> toHttpResponse(AdminRequestHandler.Answer answer) {
        MutableHttpResponse<byte[]> response = HttpResponse.<byte[]>status(HttpStatus.valueOf(answer.status()))
                .body(answer.body());
        answer.headers().forEach(response::header);
        return response;
    }

    /** Runs after {@link AccessFilter}, so that unauthenticated requests are never forwarded. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE + 1;
    }
}
