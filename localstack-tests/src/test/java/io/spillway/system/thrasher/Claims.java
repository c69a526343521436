package io.spillway.system.thrasher;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import com.fasterxml.jackson.databind.JsonNode;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.EmbeddedAppliance;
import io.spillway.system.cluster.Nodes;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.function.CommandLine;

import static org.assertj.core.api.Assertions.assertThat;

/** The invariant that whatever the product calls protected can be read, byte for byte, from a read-only restore. */
final class Claims {
    private record Claim(ModelBucket bucket, Instant recoveryPoint, Set<String> admittedLosses) {}

    /** A read-only restore that serves S3 and Swift. */
    static final class View implements AutoCloseable {
        final String swift = "127.0.0.52:" + Nodes.freePorts();
        private final Path data;
        private final EmbeddedAppliance appliance;

        View(Deployment on) throws Exception {
            data = Restores.readOnly(on);
            appliance = EmbeddedAppliance.start(ApplianceProcess.Launch.on(data).with("swift.address=" + swift));
        }

        Client createKey(Tenant tenant) throws IOException {
            return Client.of(CommandLine.of(data)
                    .json("key create --namespace %s --account %s".formatted(tenant.namespace, tenant.account)));
        }

        @Override
        public void close() {
            appliance.close();
        }
    }

    private Claims() {}

    /** Audits all targets, and returns whether every audit exits with 0. */
    static boolean audit(Deployment on) throws Exception {
        boolean clean = true;
        for (Deployment.Target target : on.targets) {
            CommandProcess audit = Unavailable.await("an audit of " + target.name(),
                    () -> on.primary.attempt(target.namespace(), "target audit", target.name()),
                    command -> command.code() == 0 || command.code() == 4);
            if (audit.code() != 0) {
                on.note("the audit of " + target.name() + " says: " + audit.out().replaceAll("\\s+", " "));
                clean = false;
            }
        }
        return clean;
    }

    static void auditAndCheck(Deployment on) throws Exception {
        audit(on);
        check(on);
    }

    static void check(Deployment on) throws Exception {
        List<Claim> claims = new ArrayList<>();
        for (ModelBucket bucket : ClientActions.writable(on)) {
            JsonNode status = ProtectionActions.status(on, bucket);
            boolean holds = status.at("/assessment/holds").asBoolean();
            assertThat(!holds || status.hasNonNull("recoveryPoint")).as("a recovery point in %s", status).isTrue();
            if (status.hasNonNull("recoveryPoint")) {
                Set<String> losses = new HashSet<>();
                // A verdict that holds excuses no key.
                if (!holds && status.at("/lost/versions").asLong() > 0) {
                    losses.addAll(Model.reportedLost(on.primary, bucket));
                    status.at("/evidence/lostKeys").forEach(key -> losses.add(key.asText()));
                }
                claims.add(new Claim(bucket, Instant.parse(status.get("recoveryPoint").asText()), losses));
            }
        }
        on.note("claims: " + claims);
        if (!claims.isEmpty()) {
            try (View view = new View(on)) {
                for (Claim claim : claims) {
                    Thrasher.require(violations(claim, view));
                }
            }
        }
    }

    private static List<String> violations(Claim claim, View view) throws Exception {
        List<String> found = new ArrayList<>();
        Client client = view.createKey(claim.bucket.tenant);
        for (Map.Entry<String, Fact> object : claim.bucket.objects.entrySet()) {
            Fact fact = object.getValue();
            if (fact.changedSince(claim.recoveryPoint) || claim.admittedLosses.contains(fact.name.split("\\?")[0])) {
                continue;
            }
            String restored;
            try {
                restored = claim.bucket.readObject(client, view.appliance.s3(), object.getKey());
            } catch (Unavailable e) {
                restored = e.getMessage();
            }
            if (!restored.equals(fact.value())) {
                found.add("%s is called protected as of %s, but a restore has [%s] instead of [%s]"
                        .formatted(fact.name, claim.recoveryPoint, restored, fact.value()));
            }
        }
        return found;
    }
}
