package io.spillway.appliance.wiring;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.Optional;

import io.micronaut.context.BeanProvider;
import io.micronaut.context.annotation.Factory;
import io.spillway.appliance.admin.ClusterAudit;
import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.configuration.HostPort;
import io.spillway.appliance.node.StartException;
import io.spillway.appliance.selfservice.DailyUse;
import io.spillway.appliance.selfservice.NoteLinks;
import io.spillway.appliance.selfservice.SelfService;
import io.spillway.appliance.selfservice.SelfServicePort;
import io.spillway.appliance.transfer.TransferRequests;
import io.spillway.cluster.ClusterNode;
import io.spillway.gateway.s3.S3Gateway;
import io.spillway.membership.ClusterMembership;
import io.spillway.share.free.FreeJobs;
import io.spillway.share.free.NoteAdvice;
import jakarta.inject.Singleton;

/** Opens the port on which users get freed files back, if it has an address. */
@Factory
final class SelfServiceFactory {
    /** The start of the links in notes; empty while the port is closed. */
    record Listener(Optional<String> linkStart) {}

    @Singleton
    NoteLinks links(ClusterNode cluster) {
        return new NoteLinks(cluster.directory(), cluster.directory().documents(), new SecureRandom());
    }

    @Singleton
    Listener listener(Configuration configuration, S3Gateway gateway, BeanProvider<SelfServicePort> port)
            throws StartException {
        HostPort address = configuration.selfService().address().orElse(null);
        if (address == null) {
            return new Listener(Optional.empty());
        }
        try {
            // The request log must not get the links, which are as good as passwords.
            int bound = gateway.listen(new InetSocketAddress(address.host(), address.port()), port.get(), _ -> {})
                    .getPort();
            boolean secure = configuration.s3().tls().isPresent();
            Listeners.warnOfPlainHttp("self-service", address, secure);
            return new Listener(Optional.of(configuration.selfService().url()
                    .orElse((secure ? "https://" : "http://") + address.withPort(bound)).replaceFirst("/+$", "")
                    + SelfServicePort.PATH));
        } catch (IOException e) {
            throw Listeners.explainBindFailure("self-service.address", address, e);
        }
    }

    @Singleton
    SelfServicePort port(Configuration configuration, ClusterNode cluster, ClusterMembership membership,
            NoteLinks links,
            TransferRequests transfers, FreeJobs freeJobs, BeanProvider<ClusterAudit> audit, Clock clock) {
        return new SelfServicePort(new SelfService(configuration.selfService(), links, transfers, freeJobs,
                new DailyUse(cluster.directory().stateStore(), clock), change -> audit.get().replicate(change)),
                membership.routes());
    }

    @Singleton
    NoteAdvice advice(Configuration configuration, NoteLinks links, BeanProvider<Listener> listener) {
        return (ledger, folder) -> {
            Optional<String> start = listener.get().linkStart().filter(_ -> ledger.isKept());
            String link = start.isEmpty()
                    ? ""
                    : "To get these files back yourself, open this link:\n" + start.get()
                            + links.sign(
                                    new NoteLinks.Place(ledger.bucket(), ledger.prefix(), ledger.address(), folder))
                            + "\n";
            return link + configuration.selfService().helpdesk().map(words -> words + "\n").orElse("");
        };
    }
}
