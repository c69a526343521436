package io.spillway.share.engine;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.imports.DirectObject;
import io.spillway.cluster.api.imports.DirectPack;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.ContainerDocuments;
import io.spillway.cluster.api.registry.OffloadedPrefixes;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.policy.Policy;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.Rule;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tier.release.CopyVerifier;
import io.spillway.tier.targets.Target;
import io.spillway.transfer.Tally;
import io.spillway.transfer.Transfer.Notice;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.TransferException.Refused;
import io.spillway.transfer.TransferRequest;
import io.spillway.transfer.bucket.OffloadTargets;

/** Admits the uploads of offloads, and names the remedy where the policy or a target does not allow them. */
public record EngineOffloadTargets(EngineDirectTargets direct, TieringEngine engine, ContainerDocuments documents)
        implements
            OffloadTargets {
    /** Each attempt walks the share from its checkpoint, so a wait of hours must not poll often. */
    private static final Duration LONG_PAUSE = Duration.ofSeconds(30);
    private static final Duration MOVE_POLL = Duration.ofSeconds(1);
    /** An operator who has just confirmed the recovery key watches the offload go on. */
    private static final Duration OPERATOR_POLL = Duration.ofSeconds(5);

    @Override
    public List<Notice> check(TransferRequest request, PolicyVersion version) throws TransferException {
        Policy policy = version.policy();
        List<String> targets = policy.rules().stream().filter(rule -> rule.pressure() == null)
                .flatMap(rule -> rule.then() instanceof Rule.Action.Tier tier
                        ? Stream.of(tier.target())
                        : Stream.empty())
                .distinct().toList();
        if (targets.isEmpty()) {
            throw new Refused("policy " + policy.name()
                    + " tiers no file of a share; add a rule such as: object.idle > days(365)");
        }
        if (isPaused(policy)) {
            throw new Refused(pauseMessage(policy));
        }
        if (!policy.budget().limits().isEmpty()) {
            throw new Refused("an offload cannot charge the budget of policy " + policy.name()
                    + "; remove that budget, and give the target one or use --rate");
        }
        for (String target : targets) {
            requireSuitable(policy, target);
        }
        List<Notice> notices = new ArrayList<>();
        closedWindow(policy)
                .ifPresent(reason -> notices.add(new Notice("The upload waits, because " + reason + ".", false)));
        for (String target : targets) {
            CopyVerifier.findObstacle(open(target), request.account())
                    .ifPresent(reason -> notices.add(new Notice("The upload waits, because " + reason, false)));
        }
        if (!direct.registry().sites().isEmpty()) {
            notices.add(new Notice(
                    "If this bucket is replicated and the second site does not share its target, each file is"
                            + " downloaded again for that site. The provider bills that, and the site needs the space.",
                    true));
        }
        return notices;
    }

    private void requireSuitable(Policy policy, String name) throws TransferException {
        Target target = open(name);
        if (target.layout() != Target.Layout.PACKS) {
            throw new Refused(
                    "target " + name + " has the native layout, which needs local copies; use spillway bucket import,"
                            + " or a target with packs");
        }
        if (direct.uploads().targets().evacuation(name).isPresent()) {
            throw new Refused("target " + name + " is being evacuated; name another one in policy " + policy.name());
        }
        if (!policy.protect().target().orElse(name).equals(name)) {
            throw new Refused("policy " + policy.name() + " protects the bucket in another target than " + name
                    + ", which needs local copies; use one target for both, or spillway bucket import");
        }
        if (!direct.registry().sites().isEmpty()
                && target.members().stream().allMatch(member -> ObjectStat.isArchive(member.storageClass()))) {
            throw new Refused("the second site could not read the files from the archive class of target " + name
                    + "; use a class with instant access, or spillway bucket import");
        }
    }

    private Target open(String name) throws TransferException {
        return direct.uploads().targets().find(name).orElseThrow(
                () -> new TransferException.Unreachable(
                        "target " + name + " cannot be opened; see: spillway target list"));
    }

    private boolean isPaused(Policy policy) {
        return direct.runs().nextRunTime(policy.name()).isEmpty();
    }

    private static String pauseMessage(Policy policy) {
        return "policy " + policy.name() + " is paused or frozen; run: spillway policy resume " + policy.name();
    }

    private Optional<String> closedWindow(Policy policy) {
        Instant now = direct.clock().instant();
        return Optional.of(policy.window().nextOpenTime(now)).filter(now::isBefore)
                .map(opens -> "the window of policy " + policy.name() + " opens at " + opens);
    }

    private void requireOpen(Policy policy) throws TransferException {
        Optional<String> reason = isPaused(policy) ? Optional.of(pauseMessage(policy)) : closedWindow(policy);
        if (reason.isPresent()) {
            throw new TransferException.Deferred(reason.get(), LONG_PAUSE);
        }
    }

    @Override
    public void prepare(TransferRequest request, PolicyVersion policy) throws TransferException, ObjectStoreException {
        requireOpen(policy.policy());
        OffloadedPrefixes.add(documents, entryOf(request.bucket()).ref(), request.prefix());
    }

    @Override
    public Optional<PackSize> packSize(TransferRequest request, PolicyVersion policy, Tally.Effect move) {
        return move.target().map(direct.uploads()::offloadPackLimits)
                .map(limits -> new PackSize(limits.bytes(), limits.objects()));
    }

    @Override
    public Optional<DirectPack> open(TransferRequest request, PolicyVersion policy, Tally.Effect move, long bytes)
            throws TransferException, ObjectStoreException {
        return Optional
                .of(direct.uploads().openOffloadPack(entryOf(request.bucket()), admit(request, policy.policy(), move),
                        bytes,
                        direct.causeOf(policy, move), () -> direct.isInForce(request, policy)));
    }

    @Override
    public DirectObject openObject(TransferRequest request, PolicyVersion policy, Tally.Effect move, long bytes)
            throws TransferException, ObjectStoreException {
        return direct.uploads().openObject(entryOf(request.bucket()), admit(request, policy.policy(), move), bytes,
                direct.causeOf(policy, move), () -> direct.isInForce(request, policy));
    }

    /** Returns the target of a move if an upload may start now. Windows, pauses and budgets let running ones finish. */
    private String admit(TransferRequest request, Policy policy, Tally.Effect move) throws TransferException {
        String target = move.target().orElseThrow();
        requireOpen(policy);
        requireSuitable(policy, target);
        Optional<String> obstacle = CopyVerifier.findObstacle(open(target), request.account());
        if (obstacle.isPresent()) {
            throw new TransferException.Deferred(obstacle.get(), OPERATOR_POLL);
        }
        var pause = direct.uploads().targets().movePause(target);
        if (pause.isPresent()) {
            throw new TransferException.Deferred(pause.get().reason() + " until " + pause.get().until(), LONG_PAUSE);
        }
        return target;
    }

    @Override
    public void moveLocal(ContainerName bucket, Map<ObjectKey, Tally.Effect> moves)
            throws TransferException, ObjectStoreException {
        ContainerEntry entry = entryOf(bucket);
        List<Candidate> objects = currentVersions(entry, List.copyOf(moves.keySet()));
        requestBackups(entry, objects);
        for (Candidate object : objects) {
            ObjectKey key = object.generation().key();
            if (object.target().isEmpty() && !object.intended()
                    && object.stays().filter(direct.clock().instant()::isBefore).isEmpty()) {
                engine.requestedMoves().plan(entry, key, object.generation().version(),
                        Objects.requireNonNull(moves.get(key)).target().orElseThrow());
                engine.loop().wake();
            }
        }
    }

    @Override
    public Set<ObjectKey> findLocal(ContainerName bucket, List<ObjectKey> keys)
            throws TransferException, ObjectStoreException {
        ContainerEntry entry = entryOf(bucket);
        List<Candidate> objects = currentVersions(entry, keys).stream().filter(Candidate::local).toList();
        if (objects.stream().anyMatch(object -> object.target().isEmpty() && object.intended())) {
            throw new TransferException.Deferred("objects of an earlier import are on their way to the target",
                    MOVE_POLL);
        }
        // An object loses its local copy only after a backup has named the one in the target.
        requestBackups(entry, objects);
        return objects.stream().filter(object -> object.target().isEmpty()).map(object -> object.generation().key())
                .collect(Collectors.toSet());
    }

    /** Has the next {@link #backUp} make or verify the bucket's backup in each target of these objects. */
    private void requestBackups(ContainerEntry bucket, List<Candidate> objects)
            throws TransferException, ObjectStoreException {
        for (String target : objects.stream().flatMap(object -> object.target().stream()).distinct().toList()) {
            direct.uploads().backups().beginCommit(bucket.ref(), open(target));
            direct.uploads().backups().endCommit();
        }
    }

    private List<Candidate> currentVersions(ContainerEntry bucket, List<ObjectKey> keys) throws ObjectStoreException {
        return keys.isEmpty()
                ? List.of()
                : engine.directory().candidates().current(bucket.ref(), keys).stream().flatMap(Optional::stream)
                        .toList();
    }

    private ContainerEntry entryOf(ContainerName bucket) throws ObjectStoreException {
        return direct.directory().findContainer(bucket)
                .map(found -> new ContainerEntry(found.ref(), found.account(), found.name()))
                .orElseThrow(() -> new ObjectStoreException.NoSuchContainer(bucket));
    }

    @Override
    public void count(Tally.Effect move, Tally.Amount committed) {
        direct.count(move, committed);
    }

    @Override
    public void backUp(ContainerName bucket) throws TransferException, ObjectStoreException {
        direct.backUp(bucket);
    }
}
