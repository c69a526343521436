package io.spillway.appliance.admin;

import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.Produces;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.appliance.metrics.Metrics;

/** Metrics for Prometheus. {@code admin.metrics} tells whether a scraper needs a token. */
@Controller(MetricsController.ROUTE_PATH)
@ExecuteOn(TaskExecutors.BLOCKING)
class MetricsController {
    static final String ROUTE_PATH = "/metrics";

    private final Metrics metrics;

    MetricsController(Metrics metrics) {
        this.metrics = metrics;
    }

    @Get
    @Needs(Role.ANYONE)
    @Produces("text/plain; version=0.0.4; charset=utf-8")
    String metrics() {
        return metrics.scrape();
    }
}
