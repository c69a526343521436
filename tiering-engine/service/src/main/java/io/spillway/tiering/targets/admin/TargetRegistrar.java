package io.spillway.tiering.targets.admin;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.CloudStore.TargetFinding;
import io.spillway.cloud.api.TargetCapabilities.Versions;
import io.spillway.cloud.api.owner.Owner;
import io.spillway.cloud.api.owner.TargetOwnership;
import io.spillway.cloud.api.probe.ProbeStep;
import io.spillway.cloud.api.probe.TargetProbe;
import io.spillway.cloud.api.provider.InvalidTargetException;
import io.spillway.cloud.api.provider.TargetOptions;
import io.spillway.cloud.api.provider.TargetProvider;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.FileSystemId;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.registry.TargetRecords.TargetRecord;
import io.spillway.keys.AccountKeys;
import io.spillway.keys.RecoveryKey;
import io.spillway.tier.targets.Target.Layout;
import io.spillway.tiering.TierException;
import io.spillway.tiering.keys.RecoveredKeys;
import io.spillway.tiering.keys.TargetKeys.Encryption;
import io.spillway.tiering.targets.EvacuationSetting;
import io.spillway.tiering.targets.OpenTargets;
import io.spillway.tiering.targets.TargetDiscovery;
import io.spillway.tiering.targets.TargetProviders;
import io.spillway.tiering.targets.TargetRateLimit;
import io.spillway.tiering.targets.TargetRequest;
import io.spillway.tiering.targets.admin.TargetAdministration.Added;
import io.spillway.tiering.targets.admin.TargetAdministration.TargetDescription;

/**
 * Validates a request to add or change a target, claims its location, and stores its record. {@link
 * TargetAdministration} serialises the calls.
 */
final class TargetRegistrar {
    static final String VERSIONING_REMEDY = "only S3 and B2 qualify: turn on the versioning of the S3 bucket,"
            + " or leave out --layout native";

    private final TargetRecords records;
    private final TargetProviders providers;
    private final OpenTargets open;
    private final TargetReferences use;
    private final TargetRecognizer places;
    private final ClusterId cluster;
    private final AccountKeys keys;
    private final Supplier<List<AccountName>> accounts;
    private final BiFunction<TargetRecord, List<String>, TargetDescription> describer;

    TargetRegistrar(TargetRecords records, TargetProviders providers, OpenTargets open, TargetReferences use,
            TargetRecognizer places, ClusterId cluster, AccountKeys keys,
            Supplier<List<AccountName>> accounts, BiFunction<TargetRecord, List<String>, TargetDescription> describer) {
        this.records = records;
        this.providers = providers;
        this.open = open;
        this.use = use;
        this.places = places;
        this.cluster = cluster;
        this.keys = keys;
        this.accounts = accounts;
        this.describer = describer;
    }

    Added add(TargetRequest wanted) throws TierException {
        Optional<TargetRecord> replica = records.find(wanted.name()).filter(TargetRequest::isIdle);
        if (replica.isEmpty()
                || wanted.setting(TargetOptions.PATH).isEmpty() && wanted.setting(TargetOptions.BUCKET).isEmpty()) {
            return addOrChange(wanted);
        }
        // A secondary's own target replaces the primary's of that name. Failing that, it may be the primary's at
        // another address.
        records.remove(wanted.name());
        try {
            return addOrChange(
                    TargetRequest.isReadOnly(wanted.settings()) ? wanted.withNatureOf(replica.get()) : wanted);
        } catch (TierException | RuntimeException e) {
            records.put(replica.get());
            try {
                return addOrChange(wanted);
            } catch (TierException _) {
                throw e;
            }
        }
    }

    private Added addOrChange(TargetRequest wanted) throws TierException {
        TargetRequest given = wanted.withoutRateLimit();
        TargetProvider provider = providers.of(given.type());
        requireName(given);
        TargetRequest request = records.find(given.name()).filter(record -> record.kind().equals(given.type()))
                .map(record -> given.withDefaultsFrom(record, provider)).orElse(given);
        TargetRateLimit rateLimit = TargetRateLimit
                .of(records.find(given.name()).map(TargetRecord::settings).orElse(Map.of()))
                .withSettings(TargetRateLimit.extractSettings(wanted.settings()));
        use.requireFitClass(given.name(), request.setting(TargetOptions.CLASS).orElse(""));
        Layout layout = request.layout();
        Encryption encryption = request.encryption(records.find(given.name())
                .map(record -> TargetRequest.encryption(record.settings())).orElse(Encryption.ON));
        Optional<String> offSite = request.offSite();
        Map<String, String> place = settings(provider, request);
        if (place.containsKey(TargetOptions.CLASS)) {
            // The provider has translated its own name of a class.
            use.requireFitClass(given.name(), place.get(TargetOptions.CLASS));
        }
        // Identify the location first, because discovery writes to it.
        String address = fingerprint(provider, request, place);
        String fingerprint = identify(provider, request, place, address);
        Optional<TargetRecord> known = findExisting(request, fingerprint);
        Map<String, String> settings = new HashMap<>(
                new TargetDiscovery(providers).complete(request, place, known));
        request.setting(TargetOptions.CLASS).ifPresent(shown -> settings.putIfAbsent(TargetOptions.CLASS, shown));
        settings.put(TargetRequest.ENCRYPTION, encryption.toString());
        settings.put(TargetRequest.COMPRESSION, request.compression());
        settings.put(TargetOptions.LAYOUT, TargetRequest.text(layout));
        settings.putAll(request.packSettings());
        offSite.ifPresent(declared -> settings.put(TargetRequest.OFF_SITE, declared));
        settings.put(TargetRequest.ACCOUNTS, checkAccounts(given.name(), request.settings(),
                records.find(given.name()).map(TargetRecord::settings).orElse(Map.of())));
        settings.putAll(rateLimit.settings());
        boolean readOnly = TargetRequest.isReadOnly(request.settings());
        if (readOnly) {
            settings.put(TargetOptions.READ_ONLY, "on");
            known.map(record -> record.settings().get(TargetRequest.DETACHED))
                    .ifPresent(on -> settings.put(TargetRequest.DETACHED, on));
        }
        if (!TargetRequest.isReadOnly(given.settings())) {
            known.map(record -> record.settings().get(TargetRequest.REPLICA))
                    .ifPresent(on -> settings.put(TargetRequest.REPLICA, on));
        }
        known.ifPresent(record -> EvacuationSetting.put(settings, EvacuationSetting.of(record.settings())));
        try (CloudStore store = TargetProviders.open(provider, settings, request.credentials())) {
            List<String> notes = new ArrayList<>(inspect(store));
            if (known.isEmpty() && place.containsKey(TargetOptions.BUCKET)) {
                // Only discovery has found out how to read a new place.
                fingerprint = places.identify(request.name(), place, store, Optional.empty());
            }
            if (!fingerprint.equals(address)) {
                settings.put(TargetProviders.FINGERPRINT, fingerprint);
            }
            if (layout == Layout.NATIVE && store.capabilities().versions() == Versions.NONE) {
                throw new TierException("--layout native needs a target that keeps versions; " + VERSIONING_REMEDY)
                        .forOption("layout");
            }
            Owner owner = readOnly ? ownerOfReadOnlyTarget(store, known) : claim(store, known);
            if (readOnly && known.isEmpty() && request.setting(TargetRequest.ENCRYPTION).isEmpty()
                    && RecoveredKeys.holdsOnlyPlaintext(store, new ClusterId(owner.cluster()))) {
                settings.put(TargetRequest.ENCRYPTION, Encryption.OFF.toString());
            }
            if (TargetProviders.isFolder(provider.type())
                    && providers.isLostWithNode(FileSystemId.of(Path.of(place.getOrDefault(TargetOptions.PATH, ""))))) {
                settings.put(TargetRequest.NODE_DISK, "on");
            }
            if (request.setting(TargetOptions.DETECT).isPresent()) {
                // Restores and second sites read the dialect from the marker.
                TargetOwnership.of(store).rewrite(owner);
            }
            TargetRecord record = new TargetRecord(request.name(), provider.type(), fingerprint,
                    readOnly ? known.map(TargetRecord::ownerEpoch).orElse(0L) : owner.epoch(), settings,
                    request.credentials());
            // What the other site has encrypted is read with its keys.
            Optional<RecoveryKey> recovery = encryption == Encryption.ON && !readOnly
                    ? keys.recoveryKey().createIfAbsent()
                    : Optional.empty();
            records.put(record);
            open.recordOwner(record.name(), owner);
            if (!readOnly && known.filter(former -> !former.credentials().equals(record.credentials())).isPresent()) {
                notes.addAll(probeNewCredentials(store));
            }
            return new Added(describer.apply(record, notes), recovery);
        } catch (CloudException | ObjectStoreException e) {
            throw notSaved(request, String.valueOf(e.getMessage()), e);
        } catch (IOException e) {
            throw notSaved(request, e.toString(), e);
        } catch (IllegalArgumentException | IllegalStateException e) {
            throw notSaved(request, String.valueOf(e.getMessage()), e);
        }
    }

    /** Validates before initialising the location, so that a rejected request leaves nothing behind. */
    private Map<String, String> settings(TargetProvider provider, TargetRequest request) throws TierException {
        Optional<TargetRecord> known = records.find(request.name());
        TargetOptions options = providers.options(request);
        try {
            if (known.isEmpty()) {
                provider.requireApart(options,
                        records.list().stream().filter(other -> other.kind().equals(request.type()))
                                .collect(Collectors.toMap(TargetRecord::name, TargetRecord::settings)));
            }
            // A read-only target exists already, so nothing is initialised at its location.
            return known.isPresent() || options.isReadOnly()
                    ? provider.settingsOfExisting(options)
                    : provider.settings(options);
        } catch (InvalidTargetException e) {
            throw known
                    .filter(record -> !request.setting(TargetOptions.PATH)
                            .equals(Optional.ofNullable(record.settings().get(TargetOptions.PATH))))
                    .map(this::locationChangeError).orElseGet(() -> new TierException(e));
        }
    }

    private String fingerprint(TargetProvider provider, TargetRequest request, Map<String, String> place)
            throws TierException {
        try (CloudStore store = TargetProviders.open(provider, place, request.credentials())) {
            return store.identity().fingerprint();
        } catch (IllegalArgumentException | IllegalStateException e) {
            throw notSaved(request, String.valueOf(e.getMessage()), e);
        }
    }

    /** A known target keeps its fingerprint at another endpoint, if it is found there. */
    private String identify(TargetProvider provider, TargetRequest request, Map<String, String> place, String address)
            throws TierException {
        Optional<TargetRecord> known = records.find(request.name())
                .filter(record -> record.kind().equals(request.type())
                        && TargetProviders.haveSameBucket(record.settings(), place));
        if (known.isEmpty() || Objects.equals(known.get().settings().get(TargetOptions.ENDPOINT),
                place.get(TargetOptions.ENDPOINT))) {
            return known.map(TargetRecord::fingerprint).orElse(address);
        }
        try {
            try (CloudStore there = TargetProviders.open(provider,
                    provider.discoverExisting(providers.options(request), place), request.credentials())) {
                return places.identify(request.name(), place, there, known);
            }
        } catch (CloudException | ObjectStoreException | InvalidTargetException | IllegalArgumentException e) {
            throw notSaved(request, String.valueOf(e.getMessage()), e);
        }
    }

    private TierException notSaved(TargetRequest request, String reason, Exception cause) {
        return new TierException("target " + request.name() + " was not "
                + (records.find(request.name()).isPresent() ? "changed: " : "added: ") + reason, cause);
    }

    private TierException locationChangeError(TargetRecord known) {
        return new TierException("target " + known.name() + " is " + providers.of(known).where(known.settings())
                + ", and a target's location cannot change; add the new one under a name of its own");
    }

    private static void requireName(TargetRequest request) throws TierException {
        try {
            TargetRecord.requireName(request.name());
        } catch (IllegalArgumentException e) {
            throw new TierException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Only newly added accounts must exist, because earlier ones may have been deleted. */
    String checkAccounts(String target, Map<String, String> settings, Map<String, String> before)
            throws TierException {
        String checked = TargetRequest.checkedAccounts(settings);
        Set<String> unknown = TargetRequest.accounts(settings);
        unknown.removeAll(TargetRequest.accounts(before));
        unknown.removeAll(Set.of("*", AccountName.DEFAULT.value()));
        accounts.get().stream().filter(NamespaceName.of(target)::contains)
                .forEach(account -> unknown.remove(NamespaceName.local(account.value())));
        if (!unknown.isEmpty()) {
            throw new TierException("there is no account " + unknown.iterator().next()
                    + "; create it with spillway key create, or list the accounts with: spillway account list");
        }
        return checked;
    }

    private Optional<TargetRecord> findExisting(TargetRequest request, String fingerprint) throws TierException {
        for (TargetRecord record : records.list()) {
            boolean sameName = record.name().equals(request.name());
            boolean samePlace = record.fingerprint().equals(fingerprint);
            if (sameName && !samePlace) {
                throw locationChangeError(record);
            }
            if (samePlace && !sameName) {
                throw new TierException(
                        "this place is target " + record.name() + " already; use that name, or another prefix");
            }
            if (sameName) {
                return Optional.of(record);
            }
        }
        return Optional.empty();
    }

    /** Refuses a target whose settings endanger data, and returns the notes about the others. */
    private static List<String> inspect(CloudStore store) throws CloudException, TierException {
        List<String> notes = new ArrayList<>();
        for (TargetFinding finding : store.inspect()) {
            if (finding.severity() == TargetFinding.Severity.DANGER) {
                throw new TierException("the target is not fit: " + finding.what() + "; " + finding.remedy());
            }
            notes.add("note: " + finding.what() + "; " + finding.remedy());
        }
        return notes;
    }

    /** Confirming the owner only reads, so credentials that cannot write or delete would go unnoticed. */
    private static List<String> probeNewCredentials(CloudStore store) {
        for (ProbeStep step : new TargetProbe(store).run(TargetProbe.Depth.BASIC, _ -> {}).steps()) {
            if (step.outcome() instanceof ProbeStep.Failed failed) {
                return List.of("warning: the new credentials need permission to read, write, list and delete,"
                        + " and a probe with them failed: " + failed.problem());
            }
        }
        return List.of();
    }

    private Owner ownerOfReadOnlyTarget(CloudStore store, Optional<TargetRecord> known) throws CloudException,
            TierException {
        Owner owner = TargetOwnership.of(store).owner().orElseThrow(() -> new TierException(
                "it is not a target of a Spillway node yet; add it at the primary site first, or leave out"
                        + " --read-only")
                .forOption("read-only"));
        if (owner.cluster().equals(cluster.value())
                && known.filter(record -> TargetRequest.isReadOnly(record.settings())).isEmpty()) {
            throw new TierException("it belongs to this site; leave out --read-only").forOption("read-only");
        }
        return owner;
    }

    private Owner claim(CloudStore store, Optional<TargetRecord> known) throws CloudException, IOException {
        TargetOwnership ownership = TargetOwnership.of(store);
        if (known.isEmpty()) {
            return ownership.claim(cluster.value());
        }
        Owner ours = new Owner(cluster.value(), known.get().ownerEpoch());
        // A target that a restore could not reach may need a new address or credentials before it can be taken over.
        if (ownership.owner().filter(now -> now.cluster().equals(ours.cluster()) && now.epoch() < ours.epoch())
                .isEmpty()) {
            ownership.confirm(ours);
        }
        return ours;
    }
}
