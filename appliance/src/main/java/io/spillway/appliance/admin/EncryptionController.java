package io.spillway.appliance.admin;

import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

import io.micronaut.core.annotation.Nullable;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.Post;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.AssessmentAnswer;
import io.spillway.admin.RecoveryAnswer;
import io.spillway.admin.RecoveryAnswer.MasterKeyAnswer;
import io.spillway.admin.RecoveryAnswer.ShredAnswer;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.FileSystemId;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.api.verdict.Claim;
import io.spillway.cluster.api.verdict.ProtectionClaims;
import io.spillway.cluster.api.verdict.SiteClaims;
import io.spillway.cluster.registry.SealedSites.Site;
import io.spillway.keys.AccountKeys;
import io.spillway.keys.RecoveryKey;
import io.spillway.keys.RecoveryKey.RecoveryPublicKey;
import io.spillway.replication.SitePair;
import io.spillway.replication.SitePairs;
import io.spillway.tiering.TierException;
import io.spillway.tiering.backup.BackupScheduler;
import io.spillway.tiering.targets.admin.KeyRotation;
import io.spillway.tiering.targets.admin.KeyRotation.Changed;
import io.spillway.tiering.targets.admin.TargetAdministration;
import io.spillway.tiering.targets.admin.TargetAdministration.TargetDescription;

/** The keys that bytes in targets are encrypted with. */
@Controller("/v1")
@ExecuteOn(TaskExecutors.BLOCKING)
public class EncryptionController {
    private final Clock clock;
    private final AccountKeys keys;
    private final KeyRotation keyRotation;
    private final TargetAdministration targets;
    private final BackupScheduler backups;
    private final AdminServer.NodeDescription nodeDescription;
    private final Optional<SitePairs> sitePairs;

    EncryptionController(AccountKeys keys, KeyRotation keyRotation, TargetAdministration targets,
            BackupScheduler backups,
            AdminServer.NodeDescription nodeDescription, Optional<SitePairs> sitePairs, Clock clock) {
        this.clock = clock;
        this.sitePairs = sitePairs;
        this.targets = targets;
        this.backups = backups;
        this.nodeDescription = nodeDescription;
        this.keys = keys;
        this.keyRotation = keyRotation;
    }

    /** Compares the public half of a recovery key that somebody has with the one that keys are wrapped for. */
    @Post("/recovery/checks")
    @Needs(Role.OPERATOR)
    RecoveryAnswer check(@Body Half half) throws IOException, TierException {
        if (keys.recoveryKey().current().isEmpty()) {
            throw new TierException("there is no recovery key yet; it comes with the first encrypted target, or with:"
                    + " spillway key recovery rotate");
        }
        Changed<RecoveryPublicKey> confirmed = keyRotation.confirm(half.parse())
                .orElseThrow(() -> new TierException(
                        "this is not the current recovery key of this node. That one was shown by the last"
                                + " \"spillway key recovery rotate\" or with the first encrypted target, or was given to"
                                + " a later restore. If it is lost, make another: spillway key recovery rotate"));
        return toConfirmedAnswer(confirmed);
    }

    /**
     * Makes the operator's own {@code recoveryKey} the confirmed one, unless another is confirmed already. The
     * appliance stores only its public half.
     */
    @Post("/recovery/supplies")
    @Needs(Role.OPERATOR)
    RecoveryAnswer supply(@Body SuppliedKey supplied) throws IOException, TierException {
        return toConfirmedAnswer(
                keyRotation.supply(Parameter.read(RecoveryKey::parse, Objects.toString(supplied.recoveryKey(), ""))));
    }

    /**
     * Records that the {@code recoveryKey} was written to a file, in the file system
     * {@code device} of the kernel whose boot ID is {@code machine}.
     */
    @Post("/recovery/saves")
    @Needs(Role.OPERATOR)
    void save(@Body SavedKey saved) throws IOException, TierException {
        if (saved.recoveryKey() == null || saved.machine() == null
                || saved.device() == null) {
            throw new TierException("name the recoveryKey, and the machine and device of its file");
        }
        targets.recordSavedKey(Parameter.read(RecoveryKey::parse, saved.recoveryKey()).publicHalf(),
                new FileSystemId(saved.machine(), saved.device(), Boolean.TRUE.equals(saved.inMemory())));
    }

    /** Tells whether the appliance has a recovery key, and whether a stored copy of it was checked. */
    @Get("/recovery")
    @Needs(Role.VIEWER)
    RecoveryAnswer.Status status() {
        return new RecoveryAnswer.Status(keys.recoveryKey().current().isPresent(), keys.recoveryKey().isConfirmed());
    }

    private RecoveryAnswer toConfirmedAnswer(Changed<RecoveryPublicKey> confirmed) {
        return new RecoveryAnswer(null, true, confirmed.problems(),
                AssessmentAnswer.of(assess(ProtectionClaims.KEY_CONFIRMED, confirmed).require(
                        ProtectionClaims.KEY_IS_CURRENT, keys.recoveryKey().isConfirmed(),
                        "the key was rotated meanwhile")));
    }

    private Assessment assess(Claim claim, Changed<?> change) {
        return claim.assess(clock.instant()).examined(ProtectionClaims.TARGETS_UPDATED, targets.list().size(),
                change.problems());
    }

    /** Creates a recovery key, which is returned only once. The old key works until the new one is confirmed. */
    @Post("/recovery/renewals")
    @Needs(Role.OPERATOR)
    RecoveryAnswer renew() throws IOException {
        Changed<RecoveryKey> renewed = keyRotation.rotateRecoveryKey();
        return new RecoveryAnswer(renewed.result().text(), false, renewed.problems(),
                AssessmentAnswer.of(assess(ProtectionClaims.KEY_ROTATED, renewed)));
    }

    /** Rotates the master key and starts new backups. */
    @Post("/master-key/renewals")
    @Needs(Role.OPERATOR)
    MasterKeyAnswer renewMasterKey() throws IOException, TierException {
        keyRotation.rotateMasterKey();
        return new MasterKeyAnswer(nodeDescription.dataDirectory().resolve("master.key").toString(), backUpEverywhere(),
                keys.master().vaultKey().orElse(null));
    }

    /** Returns a message for each target whose backup did not start. */
    private List<String> backUpEverywhere() {
        List<String> left = new ArrayList<>();
        for (TargetDescription target : targets.list()) {
            try {
                backups.begin(target.record().name());
            } catch (TierException e) {
                left.add("no backup to target " + target.record().name() + " has begun: " + e.getMessage());
            }
        }
        return left;
    }

    /** Destroys an account's encryption key, so that its bytes in targets can never be read again. */
    @Post("/accounts/{name}/shreds")
    @Needs(Role.OPERATOR)
    ShredAnswer shred(String name) throws IOException, TierException, ObjectStoreException {
        AccountName account = RequestNamespace.qualifyAccount(name);
        Optional<SitePair> pair = sitePairs.flatMap(all -> all.find(NamespaceName.of(account.value())));
        Optional<String> peer = pair.flatMap(SitePair::site).map(site -> "site " + site.name());
        if (peer.isPresent() && pair.orElseThrow().follows(account)) {
            throw new TierException("nothing was destroyed: " + peer.get() + " is the primary; run this there");
        }
        List<String> atPeer = new ArrayList<>();
        List<String> inTargets = keyRotation.shred(account, () -> pair.flatMap(paired -> paired.site()
                .flatMap(site -> shredAtPeer(paired, site, account, atPeer)))).problems();
        Assessment assessment = SiteClaims.ERASED.assess(Instant.now())
                .require(SiteClaims.KEY_GONE_HERE, !keys.holdsKeyOf(account) || !keys.destroyedIdsOf(account).isEmpty(),
                        "account " + name + " has got a key meanwhile; run this again")
                .examined(SiteClaims.KEY_GONE_FROM_TARGETS, targets.list().size(), inTargets)
                .examined(SiteClaims.KEY_GONE_FROM_PEER, peer.stream().count(), atPeer);
        // The backups of its buckets went with the key. Where none begins now, the daily one follows.
        List<String> _ = backUpEverywhere();
        return new ShredAnswer(name, Stream.concat(inTargets.stream(), atPeer.stream()).toList(),
                targets.list().stream()
                        .map(target -> target.record().name()).filter(target -> !targets.encrypts(target)).toList(),
                AssessmentAnswer.of(assessment));
    }

    /** Returns the other site's confirmation, or adds to {@code problems} why there is none. */
    private static Optional<KeyRotation.ClearedSite> shredAtPeer(SitePair pair, Site site, AccountName account,
            List<String> problems) {
        try {
            return Optional.of(new KeyRotation.ClearedSite(site.id(), pair.sendShred(account).destroyed()));
        } catch (IOException e) {
            problems.add("site " + site.name() + " may still have the key: " + e.getMessage());
            return Optional.empty();
        }
    }

    @Serdeable
    record SuppliedKey(@Nullable String recoveryKey) {
        @Override
        public String toString() {
            return "SuppliedKey";
        }
    }

    @Serdeable
    record SavedKey(@Nullable String recoveryKey, @Nullable String machine,
            @Nullable Long device, @Nullable Boolean inMemory) {
        @Override
        public String toString() {
            return "SavedKey";
        }
    }

    /**
     * The public half of a recovery key. A client that cannot derive it sends the whole {@code recoveryKey}, which is
     * not stored.
     */
    @Serdeable
    record Half(@Nullable String publicHalf, @Nullable String recoveryKey) {

        private RecoveryPublicKey parse() {
            return recoveryKey == null
                    ? new RecoveryPublicKey(String.valueOf(publicHalf))
                    : Parameter.read(RecoveryKey::parse, recoveryKey).publicHalf();
        }

        @Override
        public String toString() {
            return "Half[" + publicHalf + "]";
        }
    }
}
