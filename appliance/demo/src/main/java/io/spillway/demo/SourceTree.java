package io.spillway.demo;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

import io.spillway.demo.SourceFiles.Limits;
import io.spillway.demo.SourceFiles.SourceFile;

/** A folder that a tour imports whole. It may be of any size, so its files are never held in memory. */
record SourceTree(Path root) {
    /** A rule on age uses the first of these that some file has reached. */
    private static final List<Duration> AGES = List.of(Duration.ofDays(730), Duration.ofDays(365), Duration.ofDays(30));
    /** For each folder of the sample. A JVM that has just started spends its time per request, not per byte. */
    private static final Limits SAMPLE = new Limits(60, 12L << 20, 2L << 20);

    /** Copies part of the checkout's manual and libraries, so that an edit or a build cannot disturb the tour. */
    static SourceTree copySample(Path checkout, Path destination) throws DemoException, IOException {
        for (Path part : List.of(checkout.resolve("docs"), checkout.resolve(SourceFiles.LIBRARIES))) {
            for (SourceFile file : SourceFiles.scanFolder(part, SAMPLE).files()) {
                Path copy = destination.resolve(checkout.relativize(part).getFileName()).resolve(file.key());
                Files.createDirectories(copy.getParent());
                Files.copy(file.path(), copy, StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
        return new SourceTree(destination.toRealPath());
    }

    /** Returns an age that some file exceeds, or nothing if all are less than a month old. */
    Optional<Duration> ageThreshold() throws IOException {
        long now = Instant.now().getEpochSecond();
        LongAccumulator oldest = new LongAccumulator(Math::max, 0);
        forEachFile((_, attributes) -> oldest.accumulate(
                attributes.size() == 0 ? 0 : now - attributes.lastModifiedTime().toInstant().getEpochSecond()));
        return AGES.stream().filter(age -> oldest.get() > age.toSeconds()).findFirst();
    }

    /** Returns the total size of the files that the filter accepts. */
    long sumFileSizes(Predicate<Path> filter) throws IOException {
        LongAdder bytes = new LongAdder();
        forEachFile((file, attributes) -> bytes.add(filter.test(file) ? attributes.size() : 0));
        return bytes.sum();
    }

    /** Visits each readable regular file by its relative path. */
    void forEachFile(BiConsumer<Path, BasicFileAttributes> visitor) throws IOException {
        forEachFile(visitor, _ -> {});
    }

    /** @param unreadable receives the files and folders that this user may not read */
    void forEachFile(BiConsumer<Path, BasicFileAttributes> visitor, Consumer<Path> unreadable) throws IOException {
        Files.walkFileTree(root, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
                return DemoFolder.isDemoFolder(folder) ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (attributes.isRegularFile() && Files.isReadable(file)) {
                    visitor.accept(root.relativize(file), attributes);
                } else if (attributes.isRegularFile()) {
                    unreadable.accept(root.relativize(file));
                }
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException e) {
                unreadable.accept(root.relativize(file));
                return FileVisitResult.CONTINUE;
            }
        });
    }
}
