package io.spillway.cluster.directory.container;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

import io.spillway.cluster.api.location.InlineBytes;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.ChunkId;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.MultipartUploads.UploadId;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.directory.ContainerCommand;
import io.spillway.cluster.directory.FileCommand.SetVersioning;
import io.spillway.cluster.directory.FileCommand.TagContainer;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.ObjectCommand.AbandonWrite;
import io.spillway.cluster.directory.ObjectCommand.AbortUpload;
import io.spillway.cluster.directory.ObjectCommand.BeginUpload;
import io.spillway.cluster.directory.ObjectCommand.CommitObject;
import io.spillway.cluster.directory.ObjectCommand.CommitPart;
import io.spillway.cluster.directory.ObjectCommand.CompleteUpload;
import io.spillway.cluster.directory.ObjectCommand.DeleteObject;
import io.spillway.cluster.directory.ObjectCommand.TagObject;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.WriteId;

/** What a container is, said as plainly as can be: maps in memory, one operation at a time. */
final class ContainerModel {
    record Stored(VersionId version, String etag, long size, Set<ChunkId> chunks, List<InlineBytes> inline,
            Tags tags) {}

    record StoredPart(String etag, long size, Set<ChunkId> chunks) {}

    private record Upload(String key, Map<Integer, StoredPart> parts) {}

    /** @param stored none for a delete marker */
    record Row(VersionId id, boolean named, Optional<Stored> stored) {
        boolean is(VersionId wanted) {
            return wanted.equals(VersionId.NULL) ? !named : wanted.equals(id);
        }
    }

    /** All of each key, the latest first. */
    final TreeMap<String, List<Row>> keys = new TreeMap<>();
    Versioning versioning = Versioning.OFF;
    final Set<ChunkId> garbage = new HashSet<>();
    private final Map<UploadId, Upload> uploads = new HashMap<>();
    private final Map<UploadId, VersionId> completed = new HashMap<>();
    private final Map<WriteId, Boolean> committed = new HashMap<>();
    long changes;
    Tags tags = Tags.NONE;

    /** What the command should answer: the refusal, or empty if it is applied. */
    Optional<Class<? extends Refusal>> apply(ContainerCommand command) {
        return switch (command) {
            case CommitObject commit -> commit(commit);
            case DeleteObject delete -> delete(delete);
            case TagObject tag -> tag(tag);
            case TagContainer tag -> {
                tags = tag.tags();
                changes++;
                yield Optional.empty();
            }
            case SetVersioning set -> {
                versioning = set.versioning();
                changes++;
                yield Optional.empty();
            }
            case AbandonWrite abandon -> abandon(abandon);
            case BeginUpload begin -> {
                uploads.put(begin.upload(), new Upload(begin.head().key().value(), new TreeMap<>()));
                yield Optional.empty();
            }
            case CommitPart part -> part(part);
            case CompleteUpload complete -> complete(complete);
            case AbortUpload abort -> abort(abort);
            default -> throw new IllegalArgumentException("the model knows no " + command);
        };
    }

    /** Current versions. */
    TreeMap<String, Stored> objects() {
        TreeMap<String, Stored> current = new TreeMap<>();
        keys.forEach((key, rows) -> rows.getFirst().stored.ifPresent(stored -> current.put(key, stored)));
        return current;
    }

    private boolean isThere(String key) {
        return objects().containsKey(key);
    }

    private Optional<Class<? extends Refusal>> commit(CommitObject commit) {
        Optional<Class<? extends Refusal>> write = refusedWrite(commit.write());
        if (write.isPresent()) {
            return write;
        }
        String key = commit.head().key().value();
        if (!holds(commit.condition(), key)) {
            return Optional.of(isThere(key) ? Refusal.ConditionFailed.class : Refusal.NoSuchKey.class);
        }
        Set<ChunkId> chunks = chunks(commit.metachunks());
        put(key, new Stored(commit.version(), commit.head().etag(), commit.head().size(), chunks,
                inline(commit.metachunks()), commit.head().tags()));
        if (!chunks.isEmpty()) {
            committed.put(commit.write(), true);
        }
        return Optional.empty();
    }

    private void put(String key, Stored stored) {
        add(key, stored.version, Optional.of(stored));
    }

    private void add(String key, VersionId id, Optional<Stored> stored) {
        List<Row> rows = keys.computeIfAbsent(key, _ -> new ArrayList<>());
        drop(rows, row -> versioning == Versioning.OFF || (versioning == Versioning.SUSPENDED && !row.named));
        rows.addFirst(new Row(id, versioning == Versioning.ENABLED, stored));
        changes++;
    }

    private boolean drop(List<Row> rows, Predicate<Row> which) {
        rows.stream().filter(which).forEach(row -> row.stored.ifPresent(stored -> garbage.addAll(stored.chunks)));
        return rows.removeIf(which);
    }

    private Optional<Class<? extends Refusal>> refusedWrite(WriteId write) {
        return Optional.ofNullable(committed.get(write))
                .map(done -> done ? Refusal.WriteCommitted.class : Refusal.WriteAbandoned.class);
    }

    private Optional<Class<? extends Refusal>> delete(DeleteObject delete) {
        String key = delete.key().value();
        Optional<Row> named = delete.version().flatMap(version -> keys.getOrDefault(key, List.of()).stream()
                .filter(row -> row.is(version)).findFirst());
        boolean there = delete.version().isPresent() ? named.isPresent() : isThere(key);
        if (!holds(delete.condition(), there, delete.version().isPresent()
                ? named.flatMap(Row::stored)
                : Optional.ofNullable(objects().get(key)))) {
            return Optional.of(there ? Refusal.ConditionFailed.class : Refusal.NoSuchKey.class);
        }
        if (delete.version().isEmpty() && versioning != Versioning.OFF) {
            add(key, delete.marker(), Optional.empty());
        } else if (keys.containsKey(key)) {
            changes += drop(keys.get(key), row -> delete.version().map(row::is).orElse(true)) ? 1 : 0;
            keys.values().removeIf(List::isEmpty);
        }
        return Optional.empty();
    }

    private Optional<Class<? extends Refusal>> tag(TagObject tag) {
        List<Row> rows = keys.getOrDefault(tag.key().value(), List.of());
        Optional<Row> row = tag.version().isPresent()
                ? rows.stream().filter(each -> each.is(tag.version().get())).findFirst()
                : rows.stream().findFirst();
        if (row.flatMap(Row::stored).isEmpty()) {
            return Optional.of(tag.version().isPresent() ? Refusal.NoSuchVersion.class : Refusal.NoSuchKey.class);
        }
        Stored stored = row.get().stored.orElseThrow();
        rows.set(rows.indexOf(row.get()), new Row(row.get().id, row.get().named, Optional.of(new Stored(stored.version,
                stored.etag, stored.size, stored.chunks, stored.inline, tag.tags()))));
        changes++;
        return Optional.empty();
    }

    private Optional<Class<? extends Refusal>> abandon(AbandonWrite abandon) {
        if (committed.getOrDefault(abandon.write(), false)) {
            return Optional.of(Refusal.WriteCommitted.class);
        }
        committed.put(abandon.write(), false);
        return Optional.empty();
    }

    private Optional<Class<? extends Refusal>> part(CommitPart part) {
        Upload upload = uploads.get(part.upload());
        if (upload == null) {
            return Optional.of(Refusal.NoSuchUpload.class);
        }
        Optional<Class<? extends Refusal>> write = refusedWrite(part.write());
        if (write.isPresent()) {
            return write;
        }
        StoredPart former = upload.parts.put(part.number(),
                new StoredPart(part.etag(), part.size(), chunks(part.metachunks())));
        if (former != null) {
            garbage.addAll(former.chunks);
        }
        committed.put(part.write(), true);
        return Optional.empty();
    }

    private Optional<Class<? extends Refusal>> complete(CompleteUpload complete) {
        Upload upload = uploads.get(complete.upload());
        if (upload == null) {
            VersionId made = completed.get(complete.upload());
            boolean still = keys.values().stream().flatMap(List::stream).anyMatch(row -> row.id.equals(made));
            return still ? Optional.empty() : Optional.of(Refusal.NoSuchUpload.class);
        }
        List<StoredPart> chosen = new ArrayList<>();
        for (int number : complete.numbers()) {
            if (!upload.parts.containsKey(number)) {
                return Optional.of(Refusal.PartsChanged.class);
            }
            chosen.add(upload.parts.get(number));
        }
        if (!ContainerModelTest.etag(chosen).equals(complete.etag())) {
            return Optional.of(Refusal.PartsChanged.class);
        }
        Set<ChunkId> chunks = new HashSet<>();
        chosen.forEach(part -> chunks.addAll(part.chunks));
        upload.parts.forEach((number, part) -> {
            if (!complete.numbers().contains(number)) {
                garbage.addAll(part.chunks);
            }
        });
        uploads.remove(complete.upload());
        completed.put(complete.upload(), complete.version());
        put(upload.key, new Stored(complete.version(), complete.etag(),
                chosen.stream().mapToLong(StoredPart::size).sum(), chunks, List.of(), Tags.NONE));
        return Optional.empty();
    }

    private Optional<Class<? extends Refusal>> abort(AbortUpload abort) {
        Upload upload = uploads.remove(abort.upload());
        if (upload == null) {
            return Optional.of(Refusal.NoSuchUpload.class);
        }
        upload.parts.values().forEach(part -> garbage.addAll(part.chunks));
        return Optional.empty();
    }

    /** The parts of an open upload, by number. */
    Map<Integer, StoredPart> parts(UploadId upload) {
        return uploads.containsKey(upload) ? uploads.get(upload).parts : Map.of();
    }

    private boolean holds(WriteCondition condition, String key) {
        return holds(condition, isThere(key), Optional.ofNullable(objects().get(key)));
    }

    private static boolean holds(WriteCondition condition, boolean there, Optional<Stored> stored) {
        return switch (condition) {
            case WriteCondition.Always _ -> true;
            case WriteCondition.IfAbsent _ -> !there;
            case WriteCondition.IfPresent _ -> there;
            case WriteCondition.IfVersioned _ -> throw new AssertionError("the model has no versioning");
            case WriteCondition.IfVersion(var version) -> stored.filter(one -> one.version.equals(version)).isPresent();
            case WriteCondition.IfMatch(String etag) -> stored.filter(one -> one.etag.equals(etag)).isPresent();
        };
    }

    static Set<ChunkId> chunks(List<Metachunk> metachunks) {
        Set<ChunkId> chunks = new HashSet<>();
        for (Metachunk metachunk : metachunks) {
            if (metachunk.location() instanceof Location.Local(List<ChunkReplica> replicas)) {
                replicas.forEach(replica -> chunks.add(replica.chunk()));
            }
        }
        return chunks;
    }

    static List<InlineBytes> inline(List<Metachunk> metachunks) {
        return metachunks.stream().map(Metachunk::location).filter(Location.Inline.class::isInstance)
                .map(location -> ((Location.Inline) location).bytes()).toList();
    }
}
