package io.spillway.bench;

import java.util.EnumSet;
import java.util.Set;
import java.util.stream.IntStream;

import picocli.CommandLine.Option;

/** What the part {@code recovery} measures. */
final class RecoveryOptions {
    enum Row {
        /** The first file of one bucket, by a restore and by an export, beside restic. */
        FIRST,
        /** The first file of a small bucket, alone and beside a large one. */
        BESIDE,
        /** The time until many buckets all take writes. */
        WRITABLE
    }

    @Option(names = "--recovery-rows", split = ",",
            description = "for the part RECOVERY: some of ${COMPLETION-CANDIDATES}; default: all")
    Set<Row> rows = EnumSet.allOf(Row.class);
    @Option(names = "--recovery-files", defaultValue = "500000",
            description = "for the row FIRST: files in the bucket; default: ${DEFAULT-VALUE}")
    int files;
    @Option(names = "--recovery-large", defaultValue = "5000000",
            description = "for the row BESIDE: files in the large bucket; default: ${DEFAULT-VALUE}")
    int large;
    @Option(names = "--recovery-buckets", defaultValue = "20",
            description = "for the row WRITABLE: the number of buckets; default: ${DEFAULT-VALUE}")
    int buckets;
    @Option(names = "--recovery-bucket-files", defaultValue = "100000",
            description = "for the row WRITABLE: files in each bucket; default: ${DEFAULT-VALUE}")
    int bucketFiles;
    @Option(names = "--recovery-repeats", defaultValue = "3",
            description = "for the part RECOVERY: restores of each backup; default: ${DEFAULT-VALUE}")
    int repeats;

    boolean isValid() {
        return IntStream.of(files, large, buckets, bucketFiles, repeats).allMatch(count -> count > 0);
    }
}
