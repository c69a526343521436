package io.spillway.appliance.admin;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.micronaut.core.annotation.Nullable;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Delete;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.KeyAnswer;
import io.spillway.admin.KeyAnswer.NewKeyAnswer;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AccessKeyGenerator;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.api.account.AccessKeyRegister;
import io.spillway.cluster.api.account.AccessKeyRegister.KeyEntry;
import io.spillway.cluster.api.account.AccessKeys.AccessKey;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.store.ScannerKeys;
import io.spillway.policy.DurationText;
import io.spillway.tiering.status.ObjectHistory;

/** Access keys of the namespace's accounts. A change is in force from the next request on, on open connections too. */
@Controller("/v1/keys")
@ExecuteOn(TaskExecutors.BLOCKING)
public class KeyController {
    private final AccessKeyRegister keys;
    private final AccessKeyGenerator generator;
    private final ScannerKeys scanners;
    private final ObjectHistory buckets;
    private final Clock clock;

    KeyController(AccessKeyRegister keys, AccessKeyGenerator generator, ScannerKeys scanners, ObjectHistory buckets,
            Clock clock) {
        this.buckets = buckets;
        this.scanners = scanners;
        this.keys = keys;
        this.generator = generator;
        this.clock = clock;
    }

    /** Every key, by account, without secrets. */
    @Get
    @Needs(Role.VIEWER)
    List<KeyAnswer> list() {
        return keys.list().stream()
                .filter(entry -> RequestNamespace.contains(entry.account())).map(this::toAnswer).toList();
    }

    /** Makes a key, and its account if that is new. */
    @Post
    @Needs(Role.OPERATOR)
    NewKeyAnswer create(@Body NewKey request) throws ObjectStoreException {
        KeyRights rights = Parameter.read(bucket -> new KeyRights(request.access(),
                bucket.isEmpty() ? Optional.empty() : Optional.of(RequestNamespace.qualifyBucket(bucket)),
                request.prefix() == null ? "" : request.prefix()), request.bucket() == null ? "" : request.bucket());
        AccessKey key = generator.next(RequestNamespace.qualifyAccount(request.account())).withPermissions(rights);
        Optional<Instant> end = Optional.ofNullable(request.expires()).map(this::timeAfter);
        if (Boolean.TRUE.equals(request.scanner())) {
            scanners.markAsScanner(key.account(), key.id());
        }
        applyChange(() -> keys.add(key, end));
        return toNewKeyAnswer(key);
    }

    /**
     * Makes a successor with the same rights, which expires when this one would; the key works beside it for a time.
     */
    @Post("/{id}/rotate")
    @Needs(Role.OPERATOR)
    NewKeyAnswer rotate(String id, @Body Rotation request) throws ObjectStoreException {
        KeyEntry old = find(id);
        AccessKey successor = generator.next(old.account()).withPermissions(old.rights());
        applyChange(() -> keys.replace(id, successor, timeAfter(request.overlap())));
        if (scanners.isMarked(old.account(), id)) {
            scanners.markAsScanner(old.account(), successor.id());
        }
        return toNewKeyAnswer(successor);
    }

    /** The key is refused from now on, until it is enabled. */
    @Post("/{id}/disable")
    @Needs(Role.OPERATOR)
    KeyAnswer disable(String id) {
        return setKeyExpiry(id, Optional.of(clock.instant()));
    }

    /** The key works again, until it expires. */
    @Post("/{id}/enable")
    @Needs(Role.OPERATOR)
    KeyAnswer enable(String id) {
        return setKeyExpiry(id, Optional.empty());
    }

    /** Marks the key as a scanner's: policies ignore its reads from now on. */
    @Post("/{id}/scanner")
    @Needs(Role.OPERATOR)
    KeyAnswer markScanner(String id) throws ObjectStoreException {
        scanners.markAsScanner(find(id).account(), id);
        return toAnswer(find(id));
    }

    /** The key's reads count again. */
    @Delete("/{id}/scanner")
    @Needs(Role.OPERATOR)
    KeyAnswer unmarkScanner(String id) throws ObjectStoreException {
        scanners.unmark(find(id).account(), id);
        return toAnswer(find(id));
    }

    private KeyAnswer setKeyExpiry(String id, Optional<Instant> end) {
        find(id);
        applyChange(() -> keys.disableAt(id, end));
        return toAnswer(find(id));
    }

    /** Deletes the access key permanently. */
    @Delete("/{id}")
    @Needs(Role.OPERATOR)
    KeyAnswer delete(String id) throws ObjectStoreException {
        KeyEntry key = find(id);
        KeyAnswer last = toAnswer(key);
        applyChange(() -> keys.remove(id));
        scanners.unmark(key.account(), id);
        return last;
    }

    private KeyEntry find(String id) {
        return keys.list().stream()
                .filter(entry -> RequestNamespace.contains(entry.account())).filter(entry -> entry.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new HttpStatusException(HttpStatus.NOT_FOUND,
                        "there is no access key " + id + "; \"spillway key list\" shows all"));
    }

    private static void applyChange(Runnable change) {
        try {
            change.run();
        } catch (IllegalArgumentException e) {
            throw new HttpStatusException(HttpStatus.CONFLICT, e.getMessage());
        }
    }

    private Instant timeAfter(@Nullable String duration) {
        Duration length = Parameter.read(text -> DurationText.parse(text).orElseThrow(
                () -> new IllegalArgumentException("\"" + text + "\" is not a valid duration; "
                        + DurationText.SYNTAX_HINT)),
                duration);
        return clock.instant().plus(length);
    }

    private NewKeyAnswer toNewKeyAnswer(AccessKey key) {
        return new NewKeyAnswer(key.account().toString(), key.id(), key.secret().reveal(), key.rights().toString(),
                findOtherOwner(key.account(), key.rights()));
    }

    private KeyAnswer toAnswer(KeyEntry entry) {
        return new KeyAnswer(entry.account().toString(), entry.id(), entry.rights().toString(),
                entry.created().toString(), entry.validUntil().map(Instant::toString).orElse(null),
                entry.validUntil().filter(end -> !clock.instant().isBefore(end)).isEmpty(),
                scanners.isMarked(entry.account(), entry.id()),
                findOtherOwner(entry.account(), entry.rights()));
    }

    private @Nullable String findOtherOwner(AccountName account, KeyRights rights) {
        return rights.container().flatMap(this::findOwner).filter(owner -> !owner.equals(account))
                .map(AccountName::toString).orElse(null);
    }

    private Optional<AccountName> findOwner(ContainerName bucket) {
        try {
            return Optional.of(buckets.index(bucket).bucket().account());
        } catch (ObjectStoreException _) {
            // A key may be made before its bucket, and must be listed while that is unavailable.
            return Optional.empty();
        }
    }

    /**
     * Whose key to make, and what it may do.
     *
     * @param readOnly true for a key that changes nothing
     * @param bypassGovernance true for a key that may shorten governance retention, remove what is under it, and take
     *     legal holds away
     * @param bucket the only one that the key may touch
     * @param prefix of the only keys that it may touch in the bucket
     * @param expires after how long the key stops working, such as 90d
     * @param scanner true for a key whose reads policies ignore
     */
    @Serdeable
    record NewKey(@Nullable String account, @Nullable Boolean readOnly, @Nullable Boolean bypassGovernance,
            @Nullable String bucket, @Nullable String prefix, @Nullable String expires, @Nullable Boolean scanner) {
        private KeyRights.Access access() {
            boolean reads = Boolean.TRUE.equals(readOnly);
            boolean bypasses = Boolean.TRUE.equals(bypassGovernance);
            if (reads && bypasses) {
                throw new IllegalArgumentException(
                        "a key that only reads cannot bypass governance retention; choose one");
            }
            return reads
                    ? KeyRights.Access.READ_ONLY
                    : bypasses ? KeyRights.Access.BYPASS_GOVERNANCE : KeyRights.Access.READ_WRITE;
        }
    }

    /** @param overlap how long the old key works beside the new one, such as 7d; 0s for not at all */
    @Serdeable
    record Rotation(@Nullable String overlap) {}
}
