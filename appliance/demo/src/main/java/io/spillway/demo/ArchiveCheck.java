package io.spillway.demo;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;

import io.spillway.admin.TransferAnswer.Volume;
import io.spillway.cluster.api.file.FileErrors;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.demo.ObjectReader.MissingObjectException;
import io.spillway.demo.ObjectReader.ObjectName;
import io.spillway.demo.ObjectReader.ObjectSummary;
import io.spillway.transfer.folder.FileNames;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

/**
 * Compares the demo's bucket and its export with the source, as an S3 client and without relying on the appliance's own
 * reports.
 *
 * @param objects how many the import has copied
 */
record ArchiveCheck(S3Connection s3, SourceTree source, Narration narration, long objects) {
    /** An error names at most this many files. */
    private static final int MAX_REPORTED_FILES = 5;

    /** Counts the objects and bytes that are listed in a class other than STANDARD. */
    static Volume countTiered(S3Connection s3) throws DemoException {
        LongAdder count = new LongAdder();
        LongAdder bytes = new LongAdder();
        s3.eachPage(DemoPolicy.BUCKET, page -> page.values().stream()
                .filter(seen -> !seen.storageClass().equals(ObjectStat.STANDARD)).forEach(seen -> {
                    count.increment();
                    bytes.add(seen.size());
                }));
        return new Volume(count.sum(), bytes.sum());
    }

    /** Returns the first tiered object of the listing. */
    static ObjectName findTiered(S3Connection s3) throws DemoException {
        List<ObjectName> first = new ArrayList<>();
        s3.eachPage(DemoPolicy.BUCKET, page -> page.forEach((name, seen) -> {
            if (first.isEmpty() && !seen.storageClass().equals(ObjectStat.STANDARD)) {
                first.add(name);
            }
        }));
        return first.stream().findFirst().orElseThrow(() -> new DemoException("the bucket has no tiered object"));
    }

    /** Compares regular files, except those with the given keys. The bytes of links are compared after an export. */
    String readBack(Set<String> lost) throws DemoException {
        LongAdder compared = new LongAdder();
        compareAll("Reading objects", (name, seen) -> {
            if (lost.contains(name.key())) {
                return true;
            }
            String read = s3.readWhole(name, seen.size()).whole();
            Path file = pathOf(source.root(), name);
            if (!Files.isRegularFile(file, NOFOLLOW_LINKS)) {
                return true;
            }
            compared.increment();
            try (InputStream bytes = Files.newInputStream(file)) {
                return Fingerprint.digest(bytes).equals(read);
            }
        });
        return "%,d objects compared by SHA-256: %,d lost, 0 changed.".formatted(compared.sum(), lost.size());
    }

    /** Fails unless the export has every file of the source, and every object equals its original. */
    String compareWith(Path exported) throws DemoException, IOException {
        requireEveryFile(source, exported);
        compareAll("Comparing files", (name, _) -> isSameFile(pathOf(source.root(), name), pathOf(exported, name)));
        return "%,d exported files have the contents, times and modes of their originals, and none is missing."
                .formatted(objects);
    }

    /** Walks the source, because a listing of the bucket cannot show a file that was never imported. */
    static void requireEveryFile(SourceTree source, Path exported) throws DemoException, IOException {
        List<Path> missing = new ArrayList<>();
        List<Path> unreadable = new ArrayList<>();
        source.forEachFile((file, _) -> {
            if (missing.size() < MAX_REPORTED_FILES && !Files.isRegularFile(exported.resolve(file), NOFOLLOW_LINKS)) {
                missing.add(file);
            }
        }, file -> {
            if (unreadable.size() < MAX_REPORTED_FILES) {
                unreadable.add(file);
            }
        });
        if (!missing.isEmpty()) {
            throw new DemoException("files are missing from the export, such as " + missing);
        }
        if (!unreadable.isEmpty()) {
            throw new DemoException("files that this user cannot read were not imported, such as " + unreadable
                    + "; make them readable, or name another folder with --from");
        }
    }

    static boolean isSameFile(Path original, Path copy) throws IOException {
        PosixFileAttributes one = Files.readAttributes(original, PosixFileAttributes.class, NOFOLLOW_LINKS);
        PosixFileAttributes other = Files.readAttributes(copy, PosixFileAttributes.class, NOFOLLOW_LINKS);
        boolean contents = one.isSymbolicLink()
                ? Files.readSymbolicLink(original).equals(Files.readSymbolicLink(copy))
                : one.isDirectory() || Files.mismatch(original, copy) < 0;
        return contents && one.lastModifiedTime().equals(other.lastModifiedTime())
                && one.permissions().equals(other.permissions());
    }

    private static Path pathOf(Path root, ObjectName name) {
        return FileNames.path(FileNames.text(root) + "/" + name.key().replaceFirst("/$", ""));
    }

    private interface Comparison {
        boolean matchesSource(ObjectName name, ObjectSummary seen)
                throws DemoException, MissingObjectException, IOException;
    }

    /** Compares every object, and fails at the first difference or if the count is wrong. */
    private void compareAll(String what, Comparison comparison) throws DemoException {
        LongAdder listed = new LongAdder();
        try (Narration.ProgressCounter count = narration.startCounter(what, objects)) {
            s3.eachPage(DemoPolicy.BUCKET, page -> {
                listed.add(page.size());
                try {
                    ParallelTasks.forEach(page.entrySet(), object -> {
                        requireMatch(comparison, object);
                        count.runStep();
                    });
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw new DemoException("the demo was interrupted", e);
                }
            });
        }
        if (listed.sum() != objects) {
            throw new DemoException(objects + " objects were imported, but " + listed.sum() + " are listed");
        }
    }

    private static void requireMatch(Comparison comparison, Map.Entry<ObjectName, ObjectSummary> object)
            throws DemoException {
        try {
            if (!comparison.matchesSource(object.getKey(), object.getValue())) {
                throw new DemoException(object.getKey() + " differs from its source file");
            }
        } catch (MissingObjectException | IOException e) {
            throw new DemoException(object.getKey() + " cannot be compared: " + FileErrors.describe(e), e);
        }
    }
}
