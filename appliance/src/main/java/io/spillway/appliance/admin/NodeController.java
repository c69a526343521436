package io.spillway.appliance.admin;

import java.io.IOException;
import java.util.Optional;

import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.spillway.admin.AuditAnswer;
import io.spillway.admin.ConfigurationAnswer;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.admin.AdminServer.Facts;
import io.spillway.appliance.configuration.LogConfiguration;
import io.spillway.appliance.configuration.LogConfiguration.Destination;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.membership.ClusterMembership;

/** How this node is set up, and who changed what. */
@Controller("/v1")
@ExecuteOn(TaskExecutors.BLOCKING)
public class NodeController {
    private final Facts facts;
    private final Optional<ClusterMembership> nodes;

    NodeController(Facts facts, Optional<ClusterMembership> nodes) {
        this.nodes = nodes;
        this.facts = facts;
    }

    /** Every key of the configuration with its value, and where that was given. No key holds a secret. */
    @Get("/configuration")
    @Needs(Role.VIEWER)
    ConfigurationAnswer configuration() {
        return new ConfigurationAnswer(facts.configuration().settings());
    }

    /** The last hundred lines of the audit logs of all nodes, newest first. */
    @Get("/audit")
    @Needs(Role.OPERATOR)
    AuditAnswer audit() throws IOException {
        LogConfiguration log = facts.configuration().log();
        if (log.audit() != Destination.FILE) {
            throw new HttpStatusException(HttpStatus.NOT_FOUND,
                    "log.audit is stderr, so the audit log is in the appliance's output, for example in journalctl");
        }
        return nodes.isPresent() && nodes.get().isTogether()
                ? ClusterAudit.ofAll(nodes.get())
                : ClusterAudit.ofThisNode(log);
    }
}
