package io.spillway.share.free;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ArchivedObjects;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.RemoteObjects.Held;
import io.spillway.cluster.directory.ContainerEntries;
import io.spillway.line.pace.Throttle;
import io.spillway.policy.Policy;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.Rule;
import io.spillway.policy.evaluation.Evaluator;
import io.spillway.policy.evaluation.Verdict;
import io.spillway.policy.fact.Facts;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tier.evidence.Loss;
import io.spillway.tier.evidence.Readability;
import io.spillway.tier.evidence.RestoreEvidence;
import io.spillway.tier.release.CopyVerifier;
import io.spillway.tier.run.FolderFacts;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.bucket.Tiering;

/**
 * Judges whether the objects of one bucket would survive the loss of this site, by the records of the directory, the
 * bucket's policies, and the evidence of its targets. An instance serves one pass.
 */
public final class OffsiteCopies {
    private static final RequestContext CONTEXT = new RequestContext(
            new RequestContext.Principal.SystemPrincipal("free-source"), "free-source", Instant.MAX);

    private final ContainerName name;
    private final ContainerEntries containers;
    private final ArchivedObjects archive;
    private final Readability readability;
    private final RestoreEvidence evidence;
    private final Tiering tiering;
    private final RecoveryProof recovery;

    public OffsiteCopies(ContainerName name, ContainerEntries containers, ArchivedObjects archive,
            TieringEngine engine, Tiering tiering,
            RecoveryProof recovery) {
        this.name = name;
        this.containers = containers;
        this.archive = archive;
        this.readability = engine.readability();
        this.evidence = engine.newRestoreEvidence();
        this.tiering = tiering;
        this.recovery = recovery;
    }

    private ContainerEntry findBucket() throws ObjectStoreException {
        return containers.findContainer(name)
                .map(found -> new ContainerEntry(found.ref(), found.account(), name))
                .orElseThrow(() -> new ObjectStoreException.NoSuchContainer(name));
    }

    /**
     * Keeps each file whose object is no longer current, is not tiered, is known to be damaged, expires by the horizon,
     * or is in a target that needs a receipt and has none. It sets the target of the others, and calls no target.
     */
    void checkRecords(List<CheckedFile> files, Instant horizon) throws ObjectStoreException {
        if (files.isEmpty()) {
            return;
        }
        ContainerEntry bucket = findBucket();
        Map<CheckedFile, Candidate> tiered = findTiered(bucket, files);
        List<Candidate> versions = List.copyOf(tiered.values());
        Map<VersionId, Loss> losses = readability.findLosses(bucket, versions);
        List<PolicyVersion> policies = tiering.governingPolicies(bucket.account(), name);
        var folders = new FolderFacts(readability.candidates(), bucket,
                policies.stream().map(PolicyVersion::policy).toArray(Policy[]::new));
        folders.prefetch(versions);
        Map<String, Boolean> lacksReceipt = new HashMap<>();
        for (Map.Entry<CheckedFile, Candidate> entry : tiered.entrySet()) {
            CheckedFile file = entry.getKey();
            String target = entry.getValue().target().orElseThrow();
            file.setTarget(target);
            Optional.ofNullable(losses.get(file.object().version()))
                    .ifPresent(loss -> file.keepOnShare(Outcome.DAMAGED, "its object " + loss.describe()));
            findExpiry(policies, folders.of(entry.getValue()), horizon)
                    .ifPresent(rule -> file.keepOnShare(Outcome.EXPIRING, rule));
            if (lacksReceipt.computeIfAbsent(target, recovery::lacksReceipt)) {
                file.keepOnShare(Outcome.NOT_REHEARSED, "target " + NamespaceName.local(target));
            }
        }
    }

    /** Returns why a restore of the bucket from a target is unproven. It may run a recovery test, and wait for its end. */
    Optional<String> proveRecovery(String target, Instant planned, Throttle throttle)
            throws ObjectStoreException, InterruptedException {
        return recovery.findGap(findBucket().ref(), target, planned, throttle);
    }

    /** Returns whether the object is in an archive class, and has no restored copy that could be read back. */
    boolean needsRestore(ObjectStat object) throws ObjectStoreException {
        return object.isArchived() && archive.restoration(CONTEXT, ObjectRef.current(name, object.ref().key()))
                .filter(ArchivedObjects.Restoration.Done.class::isInstance).isEmpty();
    }

    /** Returns the files whose objects are current, and tiered to a target of this site. It keeps the others. */
    private Map<CheckedFile, Candidate> findTiered(ContainerEntry bucket, List<CheckedFile> files)
            throws ObjectStoreException {
        List<Optional<Candidate>> current = readability.candidates().current(bucket.ref(),
                files.stream().map(file -> file.object().ref().key()).toList());
        Map<CheckedFile, Candidate> tiered = new LinkedHashMap<>();
        for (int i = 0; i < files.size(); i++) {
            CheckedFile file = files.get(i);
            Optional<Candidate> same = current.get(i)
                    .filter(found -> found.generation().version().equals(file.object().version()));
            if (same.isEmpty()) {
                file.keepOnShare(Outcome.NOT_OFFLOADED, "its object was replaced or deleted meanwhile");
            } else if (same.get().tieredTo().flatMap(readability.packs().targets()::find).isEmpty()) {
                file.keepOnShare(Outcome.NOT_IN_TARGET, "");
            } else {
                tiered.put(file, same.get());
            }
        }
        return tiered;
    }

    private Optional<String> findExpiry(List<PolicyVersion> policies, Facts facts, Instant horizon) {
        for (PolicyVersion policy : policies) {
            for (Instant time : List.of(readability.packs().clock().instant(), horizon)) {
                if (Evaluator.evaluate(policy, facts, time) instanceof Verdict.Apply verdict
                        && verdict.then() instanceof Rule.Action.Expire) {
                    return Optional.of("rule " + verdict.rule() + " of policy " + verdict.policy());
                }
            }
        }
        return Optional.empty();
    }

    private Stream<Policy> policies() throws ObjectStoreException {
        return tiering.governingPolicies(findBucket().account(), name).stream().map(PolicyVersion::policy);
    }

    /** Returns whether the bucket's policies choose files by their times, which then have to show that a file is cold. */
    boolean selectsByTime() throws ObjectStoreException {
        String account = findBucket().account().value();
        return selectsByReads()
                || policies().anyMatch(policy -> !policy.timeConditions(account, name.value()).isEmpty());
    }

    boolean selectsByReads() throws ObjectStoreException {
        return policies().anyMatch(Policy::mayDependOnReads);
    }

    /** Names the rules that can delete objects of the bucket at any time. */
    List<String> listExpiryRules() throws ObjectStoreException {
        return policies()
                .flatMap(policy -> policy.rules().stream().filter(rule -> rule.then() instanceof Rule.Action.Expire)
                        .map(rule -> rule.name() + " of policy " + policy.name()))
                .toList();
    }

    /** Returns the files for whose objects the verifier has made its proof, and keeps the others. */
    List<ProvenFile> checkTargets(List<CheckedFile> files)
            throws TransferException.Unreachable, ObjectStoreException {
        if (files.isEmpty()) {
            return List.of();
        }
        ContainerRef bucket = findBucket().ref();
        List<Generation> versions = readability.candidates()
                .current(bucket, files.stream().map(file -> file.object().ref().key()).toList()).stream()
                .flatMap(Optional::stream).map(Candidate::generation).toList();
        Map<Held, List<CheckedFile>> byPack = new HashMap<>();
        for (CheckedFile file : files) {
            readability.packs().objects().findByVersion(bucket, file.object().version()).ifPresentOrElse(
                    pack -> byPack.computeIfAbsent(pack, _ -> new ArrayList<>()).add(file),
                    () -> file.keepOnShare(Outcome.NOT_IN_TARGET, "its object was recalled or deleted meanwhile"));
        }
        try {
            RestoreEvidence.Findings found = evidence.verify(bucket, byPack.keySet(), versions);
            List<ProvenFile> proven = new ArrayList<>();
            found.verified().forEach((pack, proof) -> byPack.getOrDefault(pack, List.of())
                    .forEach(file -> proven.add(new ProvenFile(file, proof))));
            byPack.keySet().removeAll(found.verified().keySet());
            byPack.forEach((pack, kept) -> kept.forEach(file -> file.keepOnShare(Outcome.DAMAGED,
                    found.damaged().getOrDefault(pack, "its pack was not verified"))));
            return List.copyOf(proven);
        } catch (CopyVerifier.NotTrustedException e) {
            throw new TransferException.Unreachable("no file is removed while " + e.getMessage());
        } catch (IOException e) {
            throw new TransferException.Unreachable(
                    "no file is removed while " + e.getMessage() + "; see: spillway status");
        }
    }
}
