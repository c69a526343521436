package io.spillway.appliance.admin;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.QueryValue;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.spillway.admin.AuditAnswer;
import io.spillway.admin.ConfigurationAnswer;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.admin.AdminServer.NodeDescription;
import io.spillway.appliance.configuration.LogConfiguration;
import io.spillway.appliance.configuration.LogConfiguration.Destination;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.appliance.log.AuditLog;
import org.jspecify.annotations.Nullable;

/** How this node is set up, and who changed what. */
@Controller("/v1")
@ExecuteOn(TaskExecutors.BLOCKING)
public class NodeController {
    private final NodeDescription nodeDescription;
    private final Optional<ClusterAudit> clusterAudit;

    NodeController(NodeDescription nodeDescription, Optional<ClusterAudit> clusterAudit) {
        this.clusterAudit = clusterAudit;
        this.nodeDescription = nodeDescription;
    }

    /** Every key of the configuration with its value, and where that was given. No key holds a secret. */
    @Get("/configuration")
    @Needs(Role.VIEWER)
    ConfigurationAnswer configuration() {
        return new ConfigurationAnswer(nodeDescription.configuration().settings());
    }

    /**
     * The audit log of all nodes, newest first. Any node answers, also without a quorum.
     *
     * @param search text that an entry must contain, such as a key's ID
     */
    @Get("/audit")
    @Needs(Role.OPERATOR)
    AuditAnswer audit(@QueryValue(defaultValue = "100") int limit, @Nullable @QueryValue String search)
            throws IOException {
        if (limit < 1) {
            throw new HttpStatusException(HttpStatus.BAD_REQUEST, "the limit must be at least 1");
        }
        LogConfiguration log = nodeDescription.configuration().log();
        if (log.audit() != Destination.FILE && clusterAudit.filter(ClusterAudit::isCluster).isEmpty()) {
            throw new HttpStatusException(HttpStatus.NOT_FOUND,
                    "log.audit is stderr, so the audit log is in the appliance's output, for example in journalctl");
        }
        UnaryOperator<Stream<AuditAnswer.Change>> selection = changes -> changes
                .filter(change -> search == null || String.join(" ", change.time(), change.who(), change.what(),
                        change.on(), change.result(), change.client()).toLowerCase(Locale.ROOT)
                        .contains(search.toLowerCase(Locale.ROOT)))
                .limit(limit);
        return clusterAudit.isPresent() && clusterAudit.get().isCluster()
                ? clusterAudit.get().read(selection)
                : new AuditAnswer(selection
                        .apply(AuditLog.readLatest(log.folder(), search == null ? limit : Integer.MAX_VALUE).stream())
                        .toList(), List.of());
    }
}
