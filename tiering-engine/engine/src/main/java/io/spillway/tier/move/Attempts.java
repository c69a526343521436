package io.spillway.tier.move;

import java.io.IOException;
import java.time.Clock;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Optional;
import java.util.random.RandomGenerator;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cluster.api.encryption.EncryptionKey;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.TransitionState.Attempt;
import io.spillway.cluster.api.transition.TransitionState.Epoch;
import io.spillway.tier.encryption.ObjectKeys;
import io.spillway.tier.journal.BucketEpochs;
import io.spillway.tier.pack.NativeName;
import io.spillway.tier.pack.PackName;
import io.spillway.tier.targets.Target;

/** Creates upload attempts. Each has a unique remote key, except in the native layout. */
public final class Attempts {
    private static final DateTimeFormatter DAY_FORMAT = DateTimeFormatter.ofPattern("yyyy/MM/dd")
            .withZone(ZoneOffset.UTC);

    private final ClusterId cluster;
    private final BucketEpochs bucketEpochs;
    private final Clock clock;
    private final RandomGenerator random;

    public Attempts(ClusterId cluster, BucketEpochs bucketEpochs, Clock clock, RandomGenerator random) {
        this.cluster = cluster;
        this.bucketEpochs = bucketEpochs;
        this.clock = clock;
        this.random = random;
    }

    /**
     * Creates the attempt of a shared pack, named after one of its intents and numbered above single-object attempts.
     *
     * @param formerKey the objects' current encryption key, which is used if the target no longer encrypts
     */
    Attempt forSharedPack(IntentId named, AccountName account, Target target, Optional<String> formerKey)
            throws CloudException, IOException {
        Optional<EncryptionKey> key = target.keys().keyForAccount(account)
                .or(() -> formerKey.flatMap(target.keys()::find));
        if (key.isEmpty() && formerKey.isPresent()) {
            throw new CloudException.Corrupt("the encryption key " + formerKey.get() + " was destroyed meanwhile");
        }
        return newPackAttempt(named, key, target,
                random.nextInt(PackName.MIN_SHARED_NUMBER, Integer.MAX_VALUE), bucketEpochs.epoch());
    }

    /** Creates the attempt of a mirror, which keeps the original's key. */
    Attempt forMirror(Target target, CloudKey key) {
        return new Attempt(1, bucketEpochs.epoch(), target.bucket(), target.bucketKey(key));
    }

    /** Creates the attempt of a single object, under its native name if the layout and the name allow it. */
    Attempt forSingleObject(Intent intent, Candidates.ContainerEntry container, Target target, Target.Layout layout,
            int number)
            throws CloudException, IOException, ObjectStoreException {
        Epoch epoch = bucketEpochs.epoch(container.ref());
        Optional<CloudKey> own = switch (layout) {
            case PACKS -> Optional.empty();
            case NATIVE -> new NativeName(container.name(), intent.generation().key()).cloudKey();
        };
        return own.isPresent()
                ? new Attempt(number, epoch, target.bucket(), target.bucketKey(own.get()))
                : newPackAttempt(intent.id(), target.keys().keyForAccount(container.account()), target, number, epoch);
    }

    private Attempt newPackAttempt(IntentId named, Optional<EncryptionKey> key, Target target, int number,
            Epoch epoch) {
        var name = new PackName(cluster.toString(), key.map(ObjectKeys::generate), DAY_FORMAT.format(clock.instant()),
                named.value(), number);
        return new Attempt(number, epoch, target.bucket(), target.bucketKey(name.key()));
    }
}
