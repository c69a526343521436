package io.spillway.appliance.training;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Arrays;
import java.util.Random;

/** A folder like a real share: mostly small files, of which some compress, and a few links. */
final class TrainingShare {
    /** The JVM profiles a method only after some hundred calls. */
    private static final int FILE_COUNT = Integer.getInteger("spillway.training.files", 2000);
    private static final int FILES_PER_FOLDER = 20;
    private static final int[] OBJECT_SIZES = {300, 1_000, 2_000, 6_000, 20_000};
    private static final int LARGE_FILE_BYTES = 1 << 20;
    private static final Instant MODIFICATION_TIME = Instant.parse("2020-01-01T00:00:00Z");

    private TrainingShare() {}

    static Path create(Path share) throws IOException {
        Random random = new Random(1);
        for (int number = 0; number < FILE_COUNT; number++) {
            Path file = Files.createDirectories(share.resolve("folder-" + number / FILES_PER_FOLDER))
                    .resolve(number + ".txt");
            if (number % FILES_PER_FOLDER == 1) {
                Files.createSymbolicLink(file, Path.of((number - 1) + ".txt"));
                continue;
            }
            byte[] bytes = new byte[number % 499 == 0 ? LARGE_FILE_BYTES : OBJECT_SIZES[number % OBJECT_SIZES.length]];
            random.nextBytes(bytes);
            if (number % 2 == 0) {
                Arrays.fill(bytes, bytes.length / 3, bytes.length, (byte) ' ');
            }
            // A file that was read after its last change is imported with a last read.
            Files.setLastModifiedTime(Files.write(file, bytes), FileTime.from(MODIFICATION_TIME.plusMillis(number)));
        }
        return share;
    }
}
