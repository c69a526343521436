package io.spillway.cloud.s3;

import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The storage classes of S3 that objects can be tiered to. */
public final class S3StorageClass {
    static final String STANDARD = "STANDARD";
    static final String INTELLIGENT_TIERING = "INTELLIGENT_TIERING";
    static final String DEEP_ARCHIVE = "DEEP_ARCHIVE";
    private static final Set<String> ONLINE_CLASSES = Set.of(STANDARD, "STANDARD_IA", "ONEZONE_IA",
            INTELLIGENT_TIERING, "GLACIER_IR", "REDUCED_REDUNDANCY");
    private static final Set<String> ARCHIVE_CLASSES = Set.of("GLACIER", DEEP_ARCHIVE);

    private S3StorageClass() {}

    /**
     * The class in which objects are stored when readers are to see the given one: the same if it is one of S3's, else
     * STANDARD.
     *
     * @param shown empty for none
     * @throws IllegalArgumentException if the class is probably one of S3's misspelt, which would cost money unseen
     */
    public static String storedFor(String shown) {
        if (ONLINE_CLASSES.contains(shown) || isArchive(shown)) {
            return shown;
        }
        String folded = normalize(shown);
        if (all().anyMatch(known -> folded.equals(normalize(known)))) {
            throw new IllegalArgumentException("S3 spells its storage classes as follows: "
                    + new TreeSet<>(all().toList()));
        }
        return STANDARD;
    }

    /** Whether objects of the class have to be restored before they are read. */
    public static boolean isArchive(String storageClass) {
        return ARCHIVE_CLASSES.contains(storageClass);
    }

    /** Whether an object is billed for 30 days or more, however soon it is deleted. */
    static boolean hasMinimumDuration(String storageClass) {
        return isArchive(storageClass) || Set.of("STANDARD_IA", "ONEZONE_IA", "GLACIER_IR").contains(storageClass);
    }

    private static Stream<String> all() {
        return Stream.concat(ONLINE_CLASSES.stream(), ARCHIVE_CLASSES.stream());
    }

    private static String normalize(String name) {
        return name.toUpperCase(Locale.ROOT).replaceAll("[^A-Z]", "");
    }
}
