package io.spillway.tier.plan;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Candidates.Outline;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.policy.Policy;
import io.spillway.policy.bill.Simulation;
import io.spillway.policy.fact.Facts;
import io.spillway.policy.fact.Facts.Rank;
import io.spillway.policy.forecast.Version;
import io.spillway.tier.run.FolderFacts;
import io.spillway.tier.run.ObjectFacts;

/** Adds the versions of one bucket to a simulation. For one thread. */
final class BucketFeed {
    private final Candidates candidates;
    private final ContainerEntry container;
    private final Policy policy;
    private final Simulation simulation;
    private final FolderFacts folders;
    private final boolean versioned;
    /** Whether expiring a current version changes how the rules apply to its older versions. */
    private final boolean expiryAffectsOlderVersions;
    private Optional<ObjectKey> key = Optional.empty();

    BucketFeed(Candidates candidates, ContainerEntry container, Policy policy, Simulation simulation)
            throws ObjectStoreException {
        this.candidates = candidates;
        this.container = container;
        this.policy = policy;
        this.simulation = simulation;
        this.folders = new FolderFacts(candidates, container, policy);
        Versioning versioning = candidates.versioning(container.ref());
        this.versioned = versioning == Versioning.ENABLED;
        this.expiryAffectsOlderVersions = versioned && policy.appliesToNoncurrent(false);
        if (versioning == Versioning.SUSPENDED) {
            simulation.markVersioningUnknown();
        }
    }

    /** Whether noncurrent versions and delete markers matter for a policy's bill. */
    static boolean needsNoncurrentVersions(Policy policy) {
        return policy.appliesToNoncurrent(true) || policy.protect().target().isPresent();
    }

    /** @param weight how many objects each stands for */
    void add(List<Outline> page, double weight) throws ObjectStoreException {
        folders.prefetch(page.stream().map(Outline::key));
        for (Outline outline : page) {
            Facts facts = new Facts(container.account().value(), container.name().value(), outline.key(),
                    outline.size(),
                    outline.created(), outline.lastRead().orElse(null), outline.tags().pairs(), outline.lockedUntil(),
                    Rank.CURRENT);
            facts = ObjectFacts.withMetadata(outline.reads().isEmpty() ? facts : facts.withReads(outline.reads()),
                    outline.metadata());
            boolean copy = outline.local() && outline.target().isPresent()
                    && outline.target().equals(policy.protect().target());
            simulation.add(new Version(folders.addTo(facts), outline.target(), copy,
                    outline.stays().orElse(Instant.MIN), Instant.MIN, versioned), weight);
        }
    }

    void add(Candidates.Placed old) throws ObjectStoreException {
        add(folders.of(old.version()).withRank(old.place()), old.version(), Optional.empty());
    }

    /** @param open the move that is under way */
    void add(Facts facts, Candidate candidate, Optional<Intent> open) throws ObjectStoreException {
        if (!facts.place().isCurrent() && !key.equals(Optional.of(candidate.generation().key()))) {
            key = Optional.of(candidate.generation().key());
            Optional<Candidate> current = expiryAffectsOlderVersions
                    ? candidates.current(container.ref(), key.get())
                    : Optional.empty();
            simulation.beginKey(current.isPresent()
                    ? Optional.of(version(folders.of(current.get()), current.get(), Optional.empty()))
                    : Optional.empty());
        }
        simulation.add(version(facts, candidate, open), 1);
    }

    private Version version(Facts facts, Candidate candidate, Optional<Intent> open) {
        return new Version(facts, candidate.target(), candidate.hasProtectionCopy(),
                candidate.stays().orElse(Instant.MIN),
                open.map(Intent::state).orElse(null) instanceof TransitionState.Committed committed
                        ? committed.releaseDue()
                        : Instant.MIN,
                versioned);
    }
}
