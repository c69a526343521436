package io.spillway.share.engine;

import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

import io.spillway.cluster.api.imports.DirectPack;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.directory.Directory;
import io.spillway.cluster.directory.engine.port.RegistryDirectory;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.tier.move.DirectUploads;
import io.spillway.tiering.policy.PolicyRegistry;
import io.spillway.tiering.policy.PolicyScheduler;
import io.spillway.tiering.status.MeteredTransitions;
import io.spillway.transfer.Tally;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.TransferRequest;
import io.spillway.transfer.bucket.DirectTargets;

/** Lets an import write straight into packs while the state of the appliance allows it. */
public record EngineDirectTargets(PolicyRegistry policies, PolicyScheduler runs, DirectUploads uploads,
        Directory directory, RegistryDirectory registry, MeteredTransitions counters,
        Clock clock) implements DirectTargets {
    @Override
    public Optional<PackSize> packSize(TransferRequest request, PolicyVersion policy, Tally.Effect move) {
        return move.target().filter(_ -> isAllowed(request, policy))
                .flatMap(target -> uploads.packLimits(request.account(), target))
                .map(limits -> new PackSize(limits.bytes(), limits.objects()));
    }

    @Override
    public Optional<DirectPack> open(TransferRequest request, PolicyVersion policy, Tally.Effect move, long bytes) {
        return directory.findContainer(request.bucket()).filter(_ -> isAllowed(request, policy))
                .flatMap(bucket -> uploads.open(
                        new Candidates.ContainerEntry(bucket.ref(), bucket.account(), bucket.name()),
                        move.target().orElseThrow(), bytes, causeOf(policy, move), () -> isAllowed(request, policy)));
    }

    Intent.Cause causeOf(PolicyVersion policy, Tally.Effect move) {
        return new Intent.Cause.ByRule(move.policy(), policy.number(), move.rule(),
                clock.instant().truncatedTo(ChronoUnit.MILLIS));
    }

    boolean isInForce(TransferRequest request, PolicyVersion policy) {
        return policies.governingPolicy(request.account().value(), request.bucket().value())
                .filter(current -> current.number() == policy.number()
                        && current.policy().name().equals(policy.policy().name()))
                .isPresent();
    }

    /** A second site would have to download each object from the target again, and the provider bills that. */
    private boolean isAllowed(TransferRequest request, PolicyVersion policy) {
        Instant now = clock.instant();
        return registry.sites().isEmpty() && isInForce(request, policy)
                && runs.nextRunTime(policy.policy().name()).isPresent() && !policy.policy().window().nextOpenTime(now)
                        .isAfter(now);
    }

    @Override
    public void count(Tally.Effect move, Tally.Amount committed) {
        counters.countImported(move.policy(), move.target().orElseThrow(), committed.objects(), committed.bytes());
    }

    @Override
    public void backUp(ContainerName bucket) throws TransferException, ObjectStoreException {
        try {
            uploads.backups().backUp(directory.findContainer(bucket)
                    .orElseThrow(() -> new ObjectStoreException.NoSuchContainer(bucket)).ref());
        } catch (IOException e) {
            throw new TransferException.Unreachable(
                    "the files are copied, but " + e.getMessage() + "; keep the source, and see: spillway target list");
        }
    }
}
