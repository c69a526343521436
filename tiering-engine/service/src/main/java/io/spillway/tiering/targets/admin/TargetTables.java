package io.spillway.tiering.targets.admin;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.owner.TargetOwnership;
import io.spillway.cloud.api.probe.ProbeStep;
import io.spillway.cloud.api.probe.TargetProbe;
import io.spillway.cloud.api.provider.TargetOptions;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.registry.TargetRecords.TargetRecord;
import io.spillway.cluster.api.state.StateKind;
import io.spillway.cluster.api.state.StateTable;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.tiering.TierException;
import io.spillway.tiering.targets.OpenTargets;
import io.spillway.tiering.targets.TargetProviders;
import io.spillway.tiering.targets.TargetRequest;

/**
 * Targets for the second site, where each is read-only until a promotion takes it over. Credentials are a kind of their
 * own, since they need consent; the options that select a machine's own credentials count as such.
 */
public final class TargetTables {
    private final TargetRecords records;
    private final TargetProviders providers;
    private final TargetAdministration administration;
    private final OpenTargets open;

    record Sent(String type, String fingerprint, Map<String, String> settings) {}

    record Login(String fingerprint, Map<String, String> options, Map<String, String> secrets) {}

    public TargetTables(TargetRecords records, TargetProviders providers, TargetAdministration administration,
            OpenTargets open) {
        this.records = records;
        this.providers = providers;
        this.administration = administration;
        this.open = open;
    }

    public List<StateTable> tables() {
        return List.of(new SettingsTable(), new CredentialsTable());
    }

    /**
     * Takes a target over from the other site.
     *
     * @return the warnings; empty if there was nothing to take over
     */
    public Optional<List<String>> takeOver(ClusterId peer, String name) throws IOException {
        Optional<TargetRecord> record = records.find(name);
        if (record.isEmpty()) {
            return Optional.empty();
        }
        try {
            if (TargetOwnership.of(store(record.get())).owner().filter(owner -> owner.cluster().equals(peer.value()))
                    .isEmpty()) {
                return Optional.empty();
            }
            return Optional
                    .of(administration.takeOver(name).details().stream().filter(line -> line.startsWith("warning: "))
                            .map(line -> "target " + name + ": " + line.substring("warning: ".length())).toList());
        } catch (CloudException | TierException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private CloudStore store(TargetRecord target) throws TierException {
        if (!TargetProviders.isFolder(target) && login(target).isEmpty()) {
            throw new TierException(
                    "it has no credentials there. Run at the primary: spillway site settings credentials share; or"
                            + " at the site"
                            + " that lacks them: spillway target add " + NamespaceName.local(target.name()) + " --type "
                            + target.kind() + " --credentials FILE");
        }
        return open.forProbe(target.name()).orElseThrow(() -> new TierException("it was removed meanwhile"));
    }

    private Stream<TargetRecord> targetsIn(NamespaceName namespace) {
        return records.list().stream().filter(target -> namespace.contains(target.name()));
    }

    private Optional<Login> login(TargetRecord target) {
        Map<String, String> options = new HashMap<>(target.settings());
        options.keySet().retainAll(providers.of(target).credentialOptions());
        Map<String, String> secrets = new HashMap<>();
        target.credentials().forEach((name, secret) -> secrets.put(name, secret.reveal()));
        return Optional.of(new Login(target.fingerprint(), options, secrets))
                .filter(_ -> !options.isEmpty() || !secrets.isEmpty());
    }

    private boolean isLocal(TargetRecord target, String setting) {
        return setting.equals(TargetOptions.READ_ONLY) || setting.equals(TargetRequest.REPLICA)
                || setting.equals(TargetRequest.NODE_DISK)
                || providers.of(target).credentialOptions().contains(setting);
    }

    private void put(TargetRecord target, Map<String, String> settings, Map<String, Secret> credentials) {
        records.put(new TargetRecord(target.name(), target.kind(), target.fingerprint(), target.ownerEpoch(), settings,
                credentials));
    }

    private final class SettingsTable implements StateTable {
        @Override
        public StateKind kind() {
            return StateKind.TARGETS;
        }

        @Override
        public Map<String, String> read(NamespaceName namespace) {
            return targetsIn(namespace).collect(Collectors.toMap(TargetRecord::name, target -> {
                Map<String, String> settings = new HashMap<>(target.settings());
                settings.keySet().removeIf(key -> isLocal(target, key));
                return Cbor.encodeBase64(new Sent(target.kind(), target.fingerprint(), settings));
            }));
        }

        @Override
        public void write(NamespaceName namespace, String id, Optional<String> value)
                throws IOException, ObjectStoreException {
            Optional<Sent> sent = value.map(text -> Cbor.decodeBase64(text, Sent.class));
            synchronized (administration) {
                Optional<TargetRecord> gone = records.find(id)
                        .filter(known -> !sent.map(Sent::fingerprint).equals(Optional.of(known.fingerprint())));
                try {
                    if (gone.filter(TargetRequest::isIdle).isPresent()) {
                        records.remove(id);
                    } else if (gone.isPresent()) {
                        // The other site has cleared the place, so only the record goes.
                        administration.removeLost(id);
                    }
                } catch (TierException e) {
                    throw new IOException("keep what is in the target, because at the other site " + e.getMessage(), e);
                }
                if (sent.isPresent()) {
                    adopt(id, sent.get());
                }
            }
        }

        private void adopt(String name, Sent sent) throws Overridden {
            for (TargetRecord other : records.list()) {
                if (other.fingerprint().equals(sent.fingerprint) && !other.name().equals(name)) {
                    throw new Overridden("the other site has this place as target " + other.name());
                }
            }
            TargetRecord known = records.find(name).orElseGet(() -> new TargetRecord(name, sent.type, sent.fingerprint,
                    0, Map.of(TargetOptions.READ_ONLY, "on", TargetRequest.REPLICA, "on"), Map.of()));
            Map<String, String> settings = new HashMap<>(sent.settings);
            settings.keySet().removeIf(key -> isLocal(known, key));
            known.settings().forEach((key, setting) -> {
                if (isLocal(known, key)) {
                    settings.put(key, setting);
                }
            });
            put(known, settings, known.credentials());
        }

        /** Writes, reads and deletes an object of its own in each target. */
        @Override
        public List<String> drill(NamespaceName namespace) {
            return targetsIn(namespace).flatMap(target -> problem(target)
                    .map(problem -> "the secondary could not tier to target " + target.name() + ": " + problem)
                    .stream()).toList();
        }

        private Optional<String> problem(TargetRecord target) {
            try {
                return new TargetProbe(store(target)).run(TargetProbe.Depth.BASIC, _ -> {}).steps().stream()
                        .flatMap(step -> step.outcome() instanceof ProbeStep.Failed(String problem, String remedy)
                                ? Stream.of(problem + "; " + remedy)
                                : Stream.empty())
                        .findFirst();
            } catch (TierException | IllegalArgumentException | IllegalStateException e) {
                return Optional.of(String.valueOf(e.getMessage()));
            }
        }

        /** A target that this site has taken over can be shared with its next secondary. */
        @Override
        public void unpair(String id) {
            records.find(id).filter(target -> !TargetRequest.isReadOnly(target.settings())).ifPresent(target -> {
                Map<String, String> settings = new HashMap<>(target.settings());
                settings.remove(TargetRequest.REPLICA);
                put(target, settings, target.credentials());
            });
        }
    }

    private final class CredentialsTable implements StateTable {
        @Override
        public StateKind kind() {
            return StateKind.TARGET_CREDENTIALS;
        }

        @Override
        public Map<String, String> read(NamespaceName namespace) {
            Map<String, String> logins = new HashMap<>();
            targetsIn(namespace)
                    .forEach(target -> login(target).ifPresent(login -> logins.put(target.name(),
                            Cbor.encodeBase64(login))));
            return logins;
        }

        @Override
        public void write(NamespaceName namespace, String id, Optional<String> value)
                throws IOException, ObjectStoreException {
            Optional<Login> login = value.map(text -> Cbor.decodeBase64(text, Login.class));
            synchronized (administration) {
                Optional<TargetRecord> known = records.find(id);
                if (login.isPresent() && !known.map(TargetRecord::fingerprint).equals(login.map(Login::fingerprint))) {
                    throw new Overridden("");
                }
                if (known.isEmpty()) {
                    return;
                }
                if (login.isEmpty() && !TargetRequest.isIdle(known.get())) {
                    throw new Overridden("the other site has used this target, and may need them to read there");
                }
                Map<String, String> settings = new HashMap<>(known.get().settings());
                Map<String, Secret> secrets = new HashMap<>();
                settings.keySet().removeAll(providers.of(known.get()).credentialOptions());
                login.ifPresent(given -> {
                    settings.putAll(given.options);
                    given.secrets.forEach((name, secret) -> secrets.put(name, new Secret(secret)));
                });
                put(known.get(), settings, secrets);
            }
        }
    }
}
