package io.spillway.transfer.s3;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.imports.ObjectImports;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectLock.Change;
import io.spillway.cluster.api.object.ObjectReader.VersionListing.Entry;
import io.spillway.cluster.api.object.ObjectReader.VersionListing.Version;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.Tags;
import io.spillway.line.pace.Throttle;
import io.spillway.policy.fact.Facts;
import io.spillway.transfer.Finding.Kind;
import io.spillway.transfer.ItemBatch;
import io.spillway.transfer.Tally;
import io.spillway.transfer.Tally.Count;
import io.spillway.transfer.Transfer;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.TransferRequest;
import io.spillway.transfer.TransferRequest.Option;
import io.spillway.transfer.bucket.Bucket;
import io.spillway.transfer.bucket.BucketWriter;
import io.spillway.transfer.bucket.Forecast;
import io.spillway.transfer.folder.FileMetadata;
import io.spillway.transfer.s3.S3Failures.ObjectFailure;

/**
 * One key of an S3 source. If a version cannot be copied, the later ones are not copied either: it could never be put
 * in its place afterwards.
 */
record ImportedKey(String name, ObjectKey key, SourceKeys.ListedKey listed, TransferRequest request, S3Source source,
        SourceOmissions omissions, FreshCopies fresh,
        Bucket bucket, BucketWriter writer, Forecast forecast, Throttle throttle) implements Transfer.Item {
    /** S3 refuses requests from a clock that differs by more. */
    private static final Duration MAX_SKEW = Duration.ofMinutes(15);

    @Override
    public int weight() {
        return versions().size();
    }

    /** A key with several versions claims to be too large for a batch. */
    @Override
    public long bytes() {
        return versions().size() == 1 ? versions().getFirst().size() : ItemBatch.MAX_BYTES + 1L;
    }

    private VersionMatch match() throws ObjectStoreException {
        return match(Set.of());
    }

    /** Pairs the versions for the copy, in which a copy that reads back damaged counts as absent. */
    private VersionMatch matchReadable(Tally tally) throws ObjectStoreException {
        VersionMatch match = match();
        Set<Entry> damaged = new HashSet<>();
        for (int i = 0; i < versions().size(); i++) {
            if (match.copy(i).orElse(null) instanceof Version copy && !writer.isWrittenByThisJob(copy.stat())
                    && bucket.readBack().isDamaged(copy.stat(), versions().get(i).size(), tally)) {
                damaged.add(copy);
            }
        }
        if (damaged.isEmpty()) {
            return match;
        }
        VersionMatch readable = match(damaged);
        for (int i = 0; i < readable.next(); i++) {
            if (match.copy(i).filter(damaged::contains).isPresent() && readable.copy(i).isEmpty()) {
                tally.report(Kind.DIFFERENT, name,
                        versions().get(i) + ": its copy is damaged, and later versions keep it from being replaced");
            }
        }
        return readable;
    }

    private VersionMatch match(Set<Entry> damaged) throws ObjectStoreException {
        List<Entry> entries = bucket.versions(key, 2 * S3Import.MAX_VERSIONS);
        Set<Entry> lost = new HashSet<>(damaged);
        for (Entry entry : entries) {
            if (entry instanceof Version version && bucket.isLost(version.stat())) {
                lost.add(entry);
            }
        }
        return new VersionMatch(versions(), entries, lost);
    }

    private boolean shouldKeepExisting(VersionMatch match) {
        return match.isNewerInBucket() && !request.has(Option.OVERWRITE);
    }

    /**
     * The index of the first version to copy. To overwrite what a client wrote, the source's latest version comes once
     * more.
     */
    private int firstVersionToCopy(VersionMatch match) throws TransferException, ObjectStoreException {
        if (shouldKeepExisting(match)) {
            return versions().size();
        }
        return match.isNewerInBucket() || (request.has(Option.OVERWRITE) && hasOtherHeaders(match))
                ? Math.min(match.next(), versions().size() - 1)
                : match.next();
    }

    private boolean hasOtherHeaders(VersionMatch match) throws TransferException, ObjectStoreException {
        Optional<ObjectStat> copy = copyOf(versions().size() - 1, match);
        try {
            if (copy.isEmpty()) {
                return false;
            }
            SourceHeaders headers = source.head(versions().getLast());
            return !headers.differences(copy.get().attributes()).isEmpty() || lacksEncryption(headers, copy.get());
        } catch (ObjectFailure _) {
            // The comparison reports it.
            return false;
        }
    }

    private static boolean lacksEncryption(SourceHeaders source, ObjectStat copy) {
        return source.encryption().isPresent() && !Envelope.isIn(copy.attributes());
    }

    private Optional<ObjectStat> copyOf(int index, VersionMatch match) throws ObjectStoreException {
        return match.copy(index).isPresent() ? stat(match.copy(index).get()) : Optional.empty();
    }

    /** Returns the source's versions, oldest first. */
    private List<SourceVersion> versions() {
        return listed.versions();
    }

    @Override
    public String cursor() {
        return listed.cursor();
    }

    private void count(Tally tally) {
        for (SourceVersion version : versions()) {
            tally.add(Count.TOTAL, version.size());
            if (version.marker()) {
                tally.add(Count.MARKERS, 0);
            }
        }
    }

    private void reportOmission(Tally tally) {
        listed.omission().ifPresent(omission -> tally.report(
                omission.mayLackVersions() && !name.endsWith("/") ? Kind.WITHHELD : Kind.UNLISTED, name,
                omission.detail()));
    }

    private void reportFindings(VersionMatch match, Tally tally) {
        reportOmission(tally);
        if (shouldKeepExisting(match)) {
            tally.report(Kind.NEWER, name, "the bucket's latest version is not the source's");
        }
    }

    @Override
    public void plan(Tally tally) throws TransferException, ObjectStoreException {
        count(tally);
        VersionMatch match = match();
        reportFindings(match, tally);
        int first = firstVersionToCopy(match);
        if (forecast.hasPolicies() && first < versions().size() && match.latest().isPresent()) {
            Optional<ObjectStat> current = stat(match.latest().get());
            if (current.isPresent()) {
                bucket.factsWhenNoncurrent(current.get(), versions().get(first).modified(), forecast.clock().instant())
                        .filter(forecast::expires).ifPresent(facts -> forecast.count(facts, tally));
            }
        }
        for (int i = 0; i < versions().size(); i++) {
            SourceVersion version = versions().get(i);
            if (i >= first) {
                tally.add(version.id().isEmpty() && match.latest().isPresent() ? Count.CHANGED : Count.NEW,
                        version.size());
            } else if (match.copy(i).isPresent()) {
                tally.add(Count.UNCHANGED, version.size());
            }
            try {
                if (!version.marker()) {
                    inspect(i, i >= first, match, tally);
                }
            } catch (ObjectFailure e) {
                tally.report(e.kind(), name, version + ": " + e.getMessage());
            }
        }
    }

    /** Adds to the plan what the listing lacks, using a HEAD request if necessary. */
    private void inspect(int index, boolean copied, VersionMatch match, Tally tally)
            throws TransferException, ObjectStoreException, ObjectFailure {
        SourceVersion version = versions().get(index);
        boolean archived = copied && ObjectStat.isArchive(version.storageClass());
        boolean judged = copied && forecast.hasPolicies();
        if (!archived && (!judged || forecast.needsOnlyListing()) && !forecast.locks().hasDefault()
                && !omissions.inspectsNext()) {
            if (judged) {
                forecast.count(listedFacts(index, Map.of()), tally);
            }
            return;
        }
        SourceHeaders headers = source.head(version);
        omissions.report(name, version, headers.lacksMetadata(), source.refusesTags() && source.tags(version).isEmpty(),
                tally);
        if (archived && !headers.isRestored()) {
            tally.report(Kind.ARCHIVED, name, version + " is in " + version.storageClass());
        }
        ObjectLock lock = headers.lock();
        if (copied) {
            forecast.locks().planNew(lock, version.modified());
        } else {
            copyOf(index, match)
                    .ifPresent(copy -> forecast.locks().requiredChanges(lock, copy.lock())
                            .forEach(forecast.locks()::plan));
        }
        if (judged) {
            forecast.count(facts(index, () -> headers), tally);
        }
    }

    /** S3 does not tell when an object was read, but the tool that uploaded it may have. */
    static Optional<Instant> lastRead(SourceVersion version, SourceHeaders headers) {
        return FileMetadata.read(headers.attributes().metadata(), false).accessed()
                .filter(version.modified()::isBefore);
    }

    private Facts facts(int index, SourceRequestLimiter.Request<SourceHeaders> head) throws TransferException,
            ObjectFailure {
        throttle.throwIfStopped();
        SourceVersion version = versions().get(index);
        if (version.marker()) {
            return listedFacts(index, Map.of());
        }
        SourceHeaders headers = head.send();
        Facts facts = listedFacts(index, headers.attributes().metadata())
                .withLastRead(lastRead(version, headers).orElse(version.modified()))
                .withLockedUntil(forecast.locks().expected(headers.lock(), version.modified()).until());
        return forecast.needsOnlyListing() ? facts : facts.withTags(source.tags(version, headers).pairs());
    }

    private Facts listedFacts(int index, Map<String, String> metadata) {
        SourceVersion version = versions().get(index);
        return bucket.facts(key, metadata).withSize(version.size()).withCreated(version.modified())
                .withRank(new Facts.Rank(versions().size() - index,
                        index + 1 < versions().size() ? versions().get(index + 1).modified() : null, version.marker()));
    }

    @Override
    public void copy(Tally tally) throws TransferException, ObjectStoreException {
        count(tally);
        VersionMatch match = matchReadable(tally);
        reportFindings(match, tally);
        int first = firstVersionToCopy(match);
        WriteCondition condition = match.latest().orElse(null) instanceof Version latest
                ? new WriteCondition.IfMatch(latest.stat().etag())
                : WriteCondition.IF_ABSENT;
        for (int i = 0; i < versions().size(); i++) {
            throttle.throwIfStopped();
            SourceVersion version = versions().get(i);
            try {
                if (i >= first) {
                    condition = append(version, condition, tally);
                    tally.add(Count.COPIED, version.size());
                } else if (match.copy(i).isPresent()) {
                    syncTagsAndLock(version, match.copy(i).get(), tally);
                }
            } catch (ObjectFailure e) {
                boolean stops = i >= first && e.kind() != Kind.VANISHED;
                int later = stops ? versions().size() - 1 - i : 0;
                tally.report(e.kind(), name, version + ": " + e.getMessage()
                        + (later > 0 ? "; later versions that wait for it: " + later : ""));
                if (stops) {
                    return;
                }
            }
        }
    }

    /** Returns whether the key has one version, and the bucket has none, so that a batch can take it. */
    boolean isNew() throws ObjectStoreException {
        return versions().size() == 1 && !versions().getFirst().marker() && match().latest().isEmpty();
    }

    /** Downloads a {@linkplain #isNew new} key, and leaves its commit to the batch. Returns the rest of its copy. */
    KeyBatch.Rest addTo(ObjectImports.Batch batch) throws TransferException, ObjectStoreException {
        SourceVersion version = versions().getFirst();
        Tally found = new Tally();
        try {
            awaitTime(version);
            new VersionCopy(this, version).run(WriteCondition.IF_ABSENT, found,
                    (write, put, history, body) -> write.add(batch, put, history, body));
        } catch (ObjectFailure e) {
            return (tally, _) -> {
                count(tally);
                reportOmission(tally);
                tally.report(e.kind(), name, version + ": " + e.getMessage());
            };
        }
        return (tally, stored) -> {
            if (!stored.contains(key)) {
                copy(tally);
                return;
            }
            count(tally);
            reportOmission(tally);
            found.findings().forEach(finding -> tally.report(finding.kind(), name, finding.detail()));
            tally.add(Count.COPIED, version.size());
        };
    }

    /** Returns the condition for the next write: that nobody else has written in between. */
    private WriteCondition append(SourceVersion version, WriteCondition condition, Tally tally)
            throws TransferException, ObjectStoreException, ObjectFailure {
        awaitTime(version);
        if (version.marker()) {
            try {
                writer.putMarker(key, version.modified(), condition);
            } catch (ObjectStoreException.PreconditionFailed | ObjectStoreException.NoSuchKey _) {
                throw changedByClient();
            }
            return WriteCondition.IF_ABSENT;
        }
        var written = new AtomicReference<WriteCondition>(condition);
        new VersionCopy(this, version).run(condition, tally, (write, put, history, body) -> written
                .set(new WriteCondition.IfMatch(write.put(put, history, body).etag())));
        return Objects.requireNonNull(written.get());
    }

    static ObjectFailure changedByClient() {
        return new ObjectFailure(Kind.NEWER, "a client changed the key in the bucket meanwhile");
    }

    /** The store keeps no time in the future, and a copy with another time would not be recognised again. */
    private void awaitTime(SourceVersion version) throws ObjectFailure {
        Duration ahead = Duration.between(forecast.clock().instant(), version.modified());
        if (ahead.compareTo(MAX_SKEW) > 0) {
            throw new ObjectFailure(Kind.UNWRITABLE, "its time is in the future");
        }
        if (ahead.isPositive()) {
            throttle.sleep(ahead.plusSeconds(1));
        }
    }

    /** Tags and locks change without a new version, so a later run looks at them again. */
    private void syncTagsAndLock(SourceVersion version, Entry copy, Tally tally)
            throws TransferException, ObjectStoreException, ObjectFailure {
        Optional<ObjectStat> found = stat(copy);
        boolean changed = found.filter(writer::isWrittenByThisJob).isPresent();
        if (found.isPresent()) {
            ObjectStat stat = found.get();
            if (fresh.contains(stat)) {
                // Another node wrote it, by a clock that is ahead.
                fresh.recheck(key);
            }
            // The findings of a copy that this job made after its last checkpoint are lost.
            if (changed && !SourceBody.wasSurelyVerified(version, source.head(version), stat, request.options())) {
                tally.report(Kind.UNVERIFIED, name,
                        version + ": the import was interrupted before it recorded a verification");
            }
            Tags tags = tagsFor(source.tags(version), stat);
            try {
                if (!tags.equals(stat.tags())) {
                    writer.tag(stat.ref(), tags);
                    changed = true;
                }
                for (Change change : bucket.hasObjectLock()
                        ? forecast.locks().requiredChanges(source.head(version).lock(), stat.lock())
                        : List.<Change>of()) {
                    writer.lock(stat.ref(), change);
                    changed = true;
                }
            } catch (ObjectStoreException.Locked | ObjectStoreException.RetentionOver
                    | ObjectStoreException.RetentionTooLong | ObjectStoreException.NoSuchVersion e) {
                throw new ObjectFailure(Kind.UNWRITABLE, String.valueOf(e.getMessage()));
            }
        }
        tally.add(changed ? Count.COPIED : Count.UNCHANGED, version.size());
    }

    /** Tags that only the copy has are kept, since a hold rule may depend on them. */
    private Tags tagsFor(Optional<Tags> ofSource, ObjectStat copy) {
        Map<String, String> tags = new HashMap<>(
                request.has(Option.OVERWRITE) && ofSource.isPresent() ? Map.of() : copy.tags().pairs());
        tags.putAll(ofSource.orElse(Tags.NONE).pairs());
        return new Tags(tags);
    }

    /** A listing leaves attributes out. Empty for a delete marker. */
    private Optional<ObjectStat> stat(Entry copy) throws ObjectStoreException {
        return copy instanceof Version version ? bucket.find(version.stat().ref()) : Optional.empty();
    }

    @Override
    public void compare(Tally tally) throws TransferException, ObjectStoreException {
        count(tally);
        VersionMatch match = match();
        if (match.latest().orElse(null) instanceof Version current) {
            tally.add(Count.SHARED, current.stat().size());
        }
        for (int i = 0; i < versions().size(); i++) {
            throttle.throwIfStopped();
            SourceVersion version = versions().get(i);
            try {
                tally.add(compare(i, match, tally), version.size());
            } catch (ObjectFailure e) {
                tally.add(Count.DIFFERENT, version.size());
                tally.report(e.kind() == Kind.VANISHED ? Kind.VANISHED : Kind.DIFFERENT, name,
                        version + " cannot be compared: " + e.getMessage());
            }
        }
    }

    private Count compare(int index, VersionMatch match, Tally tally)
            throws TransferException, ObjectStoreException, ObjectFailure {
        SourceVersion version = versions().get(index);
        if (match.copy(index).isEmpty()) {
            if (forecast.hasPolicies() && forecast.surelyExpires(facts(index, () -> source.head(version)))) {
                return Count.EXPIRED;
            }
            tally.report(Kind.MISSING, name,
                    version + (index < match.next() ? ", older than the bucket's versions" : ""));
            return Count.DIFFERENT;
        }
        Optional<ObjectStat> copy = stat(match.copy(index).get());
        List<String> differences = new ArrayList<>();
        if (copy.filter(fresh::contains).isPresent()) {
            omissions.report(name, version, /* lacksMetadata= */ false, /* tagsWithheld= */ false, tally);
        } else if (copy.isPresent()) {
            SourceHeaders headers = source.head(version);
            List<String> names = headers.differences(copy.get().attributes());
            if (!names.isEmpty()) {
                differences.add(
                        "metadata " + names + (index == versions().size() - 1 ? ", which --overwrite corrects" : ""));
            }
            // The copy phase has read the tags, so only a change since then is in question.
            boolean untagged = headers.showsNoTags() && !source.refusesTags() && copy.get().tags().equals(Tags.NONE);
            Optional<Tags> tags = untagged ? Optional.of(Tags.NONE) : source.tags(version);
            omissions.report(name, version, headers.lacksMetadata(), tags.isEmpty(), tally);
            if (lacksEncryption(headers, copy.get())) {
                tally.report(Kind.SOURCE_ENCRYPTION, name, version + ": " + headers.encryption().orElseThrow());
            }
            if (!tagsFor(tags, copy.get()).equals(copy.get().tags())) {
                differences.add("tags");
            }
            if (!forecast.locks().requiredChanges(headers.lock(), copy.get().lock()).isEmpty()) {
                differences.add("object lock");
            }
        }
        if (differences.isEmpty()) {
            return Count.IDENTICAL;
        }
        tally.report(Kind.DIFFERENT, name, version + ": " + String.join(", ", differences));
        return Count.DIFFERENT;
    }
}
