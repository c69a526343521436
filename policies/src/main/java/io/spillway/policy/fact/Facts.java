package io.spillway.policy.fact;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

import io.spillway.policy.scope.QualifiedName;
import org.jspecify.annotations.Nullable;

/**
 * The facts of one object version. A null component is a missing fact: every part of a rule that needs it is
 * {@link Truth#UNKNOWN}. Only {@code lastRead} and {@code mtime} have a stand-in, which is {@code created}.
 *
 * @param size in bytes
 * @param created when this version was written
 * @param lastRead the last read that was noted, which may be up to a day behind the truth
 * @param tags none if it is known that the object has none
 * @param lockedUntil when S3's object lock lets it be removed; {@link Instant#MIN} if it is not locked, and
 *        {@link Instant#MAX} under a legal hold
 * @param place where it stands among the versions of its key
 * @param mtime when the file that it was made of was last modified; where no client said so, {@code created} stands in
 * @param metadata user metadata by lower-case name, without {@code x-amz-meta-}
 * @param reads the counted reads, latest first; see {@link #latestRead}
 * @param folders that the key lies in, by depth, as far as they were looked up
 */
public record Facts(@Nullable String account, @Nullable String container, @Nullable String key, @Nullable Long size,
        @Nullable Instant created, @Nullable Instant lastRead, @Nullable Map<String, String> tags,
        @Nullable Instant lockedUntil, Rank place, @Nullable Instant mtime, @Nullable Map<String, String> metadata,
        List<Instant> reads, Map<Integer, Folder> folders) {
    /** The number of recent reads that are recorded per version. They fit one row. */
    public static final int MAX_READS = 100;
    /** No rule can name this depth, so its entry in {@link #folders} marks the other entries as partial. */
    private static final int PARTIAL_MARK = 0;

    /** The policy-language name of a version's position among the versions of its key. */
    public static final String VERSION_POSITION = "object.versions";

    /** Whether the object is locked, as a policy writes it. */
    public static final String LOCKED = "object.locked";

    /** When the file was last modified, as a policy writes it. */
    public static final String MTIME = "object.mtime";

    /** The user metadata, as a policy writes it. */
    public static final String METADATA = "object.metadata";

    /** Facts of a version without counted reads, whose folders are not known. */
    public Facts(@Nullable String account, @Nullable String container, @Nullable String key, @Nullable Long size,
            @Nullable Instant created, @Nullable Instant lastRead, @Nullable Map<String, String> tags,
            @Nullable Instant lockedUntil, Rank place, @Nullable Instant mtime,
            @Nullable Map<String, String> metadata) {
        this(account, container, key, size, created, lastRead, tags, lockedUntil, place, mtime, metadata, List.of(),
                Map.of());
    }

    /** Facts of a version whose user metadata is not known. */
    public Facts(@Nullable String account, @Nullable String container, @Nullable String key, @Nullable Long size,
            @Nullable Instant created, @Nullable Instant lastRead, @Nullable Map<String, String> tags,
            @Nullable Instant lockedUntil, Rank place) {
        this(account, container, key, size, created, lastRead, tags, lockedUntil, place, null, null);
    }

    /** Facts of a current version, of whose lock nothing is known. */
    public Facts(@Nullable String account, @Nullable String container, @Nullable String key, @Nullable Long size,
            @Nullable Instant created, @Nullable Instant lastRead, @Nullable Map<String, String> tags) {
        this(account, container, key, size, created, lastRead, tags, null, Rank.CURRENT);
    }

    /**
     * The place of a version among those of its key. Delete markers have places too, as in a listing of versions.
     *
     * @param number 1 for the latest one, which is the current one
     * @param replaced when the next newer one was written; null for the latest
     * @param marker whether it is a delete marker
     */
    public record Rank(long number, @Nullable Instant replaced, boolean marker) {
        public static final Rank CURRENT = new Rank(1, null, false);
        /** Describes a delete marker that is the only version of its key. */
        public static final Rank LONE_MARKER = new Rank(1, null, true);

        public boolean isCurrent() {
            return number == 1;
        }
    }

    /** Returns facts with only the account, container and key known. */
    public static Facts of(String account, String container, String key) {
        return new Facts(account, container, key, null, null, null, null);
    }

    public Facts withSize(long bytes) {
        return new Facts(account, container, key, bytes, created, lastRead, tags, lockedUntil, place, mtime, metadata,
                reads, folders);
    }

    public Facts withCreated(Instant instant) {
        return new Facts(account, container, key, size, instant, lastRead, tags, lockedUntil, place, mtime, metadata,
                reads, folders);
    }

    public Facts withLastRead(Instant instant) {
        return new Facts(account, container, key, size, created, instant, tags, lockedUntil, place, mtime, metadata,
                reads, folders);
    }

    public Facts withTags(Map<String, String> all) {
        return new Facts(account, container, key, size, created, lastRead, all, lockedUntil, place, mtime, metadata,
                reads, folders);
    }

    public Facts withRank(Rank among) {
        return new Facts(account, container, key, size, created, lastRead, tags, lockedUntil, among, mtime, metadata,
                reads, folders);
    }

    public Facts withLockedUntil(@Nullable Instant instant) {
        return new Facts(account, container, key, size, created, lastRead, tags, instant, place, mtime, metadata, reads,
                folders);
    }

    /** Keeps a lock that lasts longer. */
    public Facts lockedAtLeastUntil(Instant instant) {
        return lockedUntil != null && lockedUntil.isAfter(instant) ? this : withLockedUntil(instant);
    }

    public Facts withMtime(@Nullable Instant instant) {
        return new Facts(account, container, key, size, created, lastRead, tags, lockedUntil, place, instant, metadata,
                reads, folders);
    }

    public Facts withMetadata(@Nullable Map<String, String> all) {
        return new Facts(account, container, key, size, created, lastRead, tags, lockedUntil, place, mtime, all, reads,
                folders);
    }

    public Facts withReads(List<Instant> latestFirst) {
        return new Facts(account, container, key, size, created, lastRead, tags, lockedUntil, place, mtime, metadata,
                latestFirst, folders);
    }

    public Facts withFolders(Map<Integer, Folder> byDepth) {
        return new Facts(account, container, key, size, created, lastRead, tags, lockedUntil, place, mtime, metadata,
                reads, byDepth);
    }

    /** Adds folders whose further files are on a share. No rule may delete an object by their totals. */
    public Facts withPartialFolders(Map<Integer, Folder> byDepth) {
        Map<Integer, Folder> marked = new HashMap<>(byDepth);
        marked.put(PARTIAL_MARK, new Folder("", null, null, null));
        return withFolders(marked);
    }

    public boolean hasPartialFolders() {
        return folders.containsKey(PARTIAL_MARK);
    }

    public Optional<Folder> folder(int depth) {
        return Optional.ofNullable(folders.get(depth));
    }

    /**
     * The time of a read; empty if there were fewer. The last read stands in for the latest, since an import, an
     * earlier release or a very busy node notes it without counting.
     *
     * @param rank 1 for the latest
     */
    public Optional<Instant> latestRead(int rank) {
        if (rank == 1 && lastRead != null && (reads.isEmpty() || lastRead.isAfter(reads.getFirst()))) {
            return Optional.of(lastRead);
        }
        return rank <= reads.size() ? Optional.of(reads.get(rank - 1)) : Optional.empty();
    }

    /** The value of {@code object.mtime}. */
    public Optional<Instant> mtimeKnown() {
        return Optional.ofNullable(mtime).or(this::createdKnown);
    }

    public Truth locked(Instant now) {
        return lockedUntil == null ? Truth.UNKNOWN : Truth.of(lockedUntil.isAfter(now));
    }

    public OptionalLong sizeKnown() {
        return size == null ? OptionalLong.empty() : OptionalLong.of(size);
    }

    public Optional<Instant> createdKnown() {
        return Optional.ofNullable(created);
    }

    /** The instant from which the fact is counted: its value at {@code now} is {@code now} less this. */
    public Optional<Instant> start(ElapsedFact fact) {
        return switch (fact) {
            case AGE -> createdKnown();
            case FILE_AGE -> mtimeKnown();
            case IDLE -> Optional.ofNullable(lastRead).or(this::createdKnown);
            case NONCURRENT_AGE -> Optional.ofNullable(place.replaced());
        };
    }

    public boolean flag(FlagFact fact) {
        return switch (fact) {
            case CURRENT -> place.isCurrent();
            case DELETE_MARKER -> place.marker();
        };
    }

    public Optional<String> text(TextFact fact) {
        return switch (fact) {
            case NamedFact.KEY -> Optional.ofNullable(key);
            case NamedFact.NAME -> Optional.ofNullable(key).map(Facts::nameOf);
            case NamedFact.EXTENSION -> Optional.ofNullable(key).map(Facts::extensionOf);
            case NamedFact.CONTAINER -> Optional.ofNullable(container).map(QualifiedName::local);
            case NamedFact.ACCOUNT -> Optional.ofNullable(account).map(QualifiedName::local);
            case TagFact(String tag) -> Optional.ofNullable(tags).map(all -> all.get(tag));
            case MetadataFact(String name) -> Optional.ofNullable(metadata).map(all -> all.get(name));
        };
    }

    private static String nameOf(String key) {
        return key.substring(key.lastIndexOf('/') + 1);
    }

    /** The value of {@code object.extension} for a key. */
    public static String extensionOf(String key) {
        String name = nameOf(key);
        int dot = name.lastIndexOf('.');
        return dot < 0 ? "" : name.substring(dot + 1).toLowerCase(Locale.ROOT);
    }

    /** The facts that grow as time passes: the only ones that depend on the instant of an evaluation. */
    public enum ElapsedFact {
        /** Measures the time since this version was written. */
        AGE("object.age"),
        /** Measures the time since the file was last modified or, if unknown, since this version was written. */
        FILE_AGE("object.fileAge"),
        /** Measures the time since the last read or, without one, since this version was written. */
        IDLE("object.idle"),
        /**
         * Measures the time since the next newer version or delete marker was written; it is missing while the version
         * is current.
         */
        NONCURRENT_AGE("object.noncurrentAge");

        private final String written;

        ElapsedFact(String written) {
            this.written = written;
        }

        /** Returns the name in policy syntax. */
        public String written() {
            return written;
        }
    }

    /** The facts that are true or false, and never missing. */
    public enum FlagFact {
        CURRENT("object.isCurrent"), DELETE_MARKER("object.isDeleteMarker");

        private final String written;

        FlagFact(String written) {
            this.written = written;
        }

        /** Returns the name in policy syntax. */
        public String written() {
            return written;
        }
    }

    /** The facts that are strings. */
    public sealed interface TextFact {
        /** Returns the fact's name in policy syntax. */
        String written();
    }

    /** The value of the object's tag with this key; missing if it has no such tag. */
    public record TagFact(String key) implements TextFact {
        @Override
        public String written() {
            return "tag(" + quoted(key) + ")";
        }
    }

    /** The value of the user metadata with this name; missing if the object has none of that name. */
    public record MetadataFact(String name) implements TextFact {
        @Override
        public String written() {
            return METADATA + "[" + quoted(name) + "]";
        }
    }

    /** Quotes a string in policy syntax. */
    public static String quoted(String text) {
        StringBuilder quoted = new StringBuilder("\"");
        text.replace("\\", "\\\\").replace("\"", "\\\"").chars()
                .forEach(one -> quoted
                        .append(Character.isISOControl(one) ? "\\x%02x".formatted(one) : Character.toString(one)));
        return quoted.append('"').toString();
    }

    /** The facts that are strings and have a name. */
    public enum NamedFact implements TextFact {
        /** The whole key. */
        KEY("object.key"),
        /** The name is the part of the key after the last {@code /}. */
        NAME("object.name"),
        /** What follows the last dot of the name, lower case, without the dot; empty when the name has none. */
        EXTENSION("object.extension"),
        /** The container's name. */
        CONTAINER("container"),
        /** The account's name. */
        ACCOUNT("account");

        private final String written;

        NamedFact(String written) {
            this.written = written;
        }

        @Override
        public String written() {
            return written;
        }
    }
}
