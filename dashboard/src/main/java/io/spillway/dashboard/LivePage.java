package io.spillway.dashboard;

import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;

import io.micronaut.http.HttpRequest;
import io.micronaut.http.MediaType;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.Produces;
import io.micronaut.http.sse.Event;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.PolicyAnswer;
import io.spillway.admin.StatusAnswer;
import io.spillway.admin.call.ClusterCalls;
import io.spillway.admin.call.PolicyCalls;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;

/** Sends a server-sent event when the status changes, so that live pages refresh. */
@Controller("/live")
public class LivePage {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

    @Get
    @Produces(MediaType.TEXT_EVENT_STREAM)
    Publisher<Event<String>> streamStatusChanges(HttpRequest<?> request) {
        Visit visit = PageAccess.currentVisit(request);
        return Flux.interval(POLL_INTERVAL, Schedulers.boundedElastic()).onBackpressureLatest()
                .map(_ -> statusHash(visit))
                .distinctUntilChanged().map(state -> Event.of(state).name("news"));
    }

    /** Returns a hash of the status. It omits disk usage, which changes constantly. */
    private static String statusHash(Visit visit) {
        try {
            StatusAnswer now = visit.call(ClusterCalls.status());
            PolicyAnswer[] policies = visit.call(PolicyCalls.list());
            return Integer.toHexString(
                    Objects.hash(now.accounts(), now.targets(), now.recalling(), now.alarms(),
                            Arrays.hashCode(policies)));
        } catch (UnreachableException | RefusedException _) {
            return "unknown";
        }
    }
}
