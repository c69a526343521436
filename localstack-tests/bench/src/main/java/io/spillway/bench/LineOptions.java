package io.spillway.bench;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

import io.spillway.bench.cloud.LongLine;
import picocli.CommandLine.Option;

/** What the part {@code line} measures, and across which line. */
final class LineOptions {
    /** The measured transfers, in execution order. */
    enum Row {
        UPLOAD("rclone upload"),
        DOWNLOAD("rclone download"),
        LOCAL("local GET"),
        TIER("tier out"),
        GET("GETs in turn"),
        RANGES("ranges in order"),
        MOUNT("reads through the mount"),
        REPEAT("repeated GET"),
        EXPORT("export"),
        RECALL("recall"),
        EVACUATE("evacuation"),
        IMPORT("import from S3"),
        SITE("first sync"),
        SITE_BACK("first sync, reverse"),
        SITE_STREAM("replicated writes");

        final String title;

        Row(String title) {
            this.title = title;
        }

        /** The row whose rate this one is divided by. */
        Row reference() {
            return switch (this) {
                case UPLOAD, TIER, EVACUATE, SITE, SITE_BACK, SITE_STREAM -> UPLOAD;
                case DOWNLOAD, GET, RANGES, MOUNT, EXPORT, RECALL, IMPORT -> DOWNLOAD;
                case LOCAL, REPEAT -> LOCAL;
            };
        }
    }

    enum Workload {
        LARGE, MEDIUM, SMALL, MIXED, PARTS, ENCRYPTED, COMPRESSIBLE, B2_LARGE, B2_MEDIUM, AZURE_LARGE, AZURE_MEDIUM;

        boolean isAzure() {
            return this == AZURE_LARGE || this == AZURE_MEDIUM;
        }

        boolean isB2() {
            return this == B2_LARGE || this == B2_MEDIUM;
        }
    }

    @Option(names = "--rows", split = ",",
            description = "for the part LINE: some of ${COMPLETION-CANDIDATES}; default: all")
    Set<Row> rows = EnumSet.allOf(Row.class);
    @Option(names = "--loads", split = ",", defaultValue = "LARGE,MEDIUM,SMALL",
            description = "for the part LINE: some of ${COMPLETION-CANDIDATES}; default: ${DEFAULT-VALUE}")
    List<Workload> loads = List.of();
    @Option(names = "--size", defaultValue = "2GiB",
            description = "for the part LINE: size of a load; SMALL, B2 and AZURE take a quarter; default:"
                    + " ${DEFAULT-VALUE}")
    Size size = new Size(0);
    @Option(names = "--read-seconds", defaultValue = "30",
            description = "for the part LINE: time limit for starting reads; default: ${DEFAULT-VALUE}")
    int readSeconds;
    @Option(names = "--set",
            description = "for the part LINE: KEY=VALUE for the appliance's configuration; may be repeated")
    List<String> settings = new ArrayList<>();
    @Option(names = "--small-profile", description = "for the part LINE: runs the appliance in the profile small")
    boolean smallProfile;
    @Option(names = "--round-trip", defaultValue = "60",
            description = "for the part LINE: milliseconds; default: ${DEFAULT-VALUE}")
    private int roundTrip;
    @Option(names = "--connection-rate", defaultValue = "16MiB",
            description = "for the part LINE: per second and connection; default: ${DEFAULT-VALUE}")
    private Size connectionRate = new Size(0);
    @Option(names = "--line-rate", defaultValue = "110MiB",
            description = "for the part LINE: per second in each direction; default: ${DEFAULT-VALUE}")
    private Size lineRate = new Size(0);
    @Option(names = "--timeline", description = "Print each request of the part line, with its time.")
    boolean timeline;

    @Option(names = "--loopback", description = "for the part LINE: no delay and no rate limit")
    private boolean loopback;

    boolean isValid() {
        return roundTrip >= 0 && connectionRate.bytes() > 0 && lineRate.bytes() > 0 && size.bytes() >= 1 << 20
                && readSeconds > 0;
    }

    LongLine.Shape shape() {
        return loopback
                ? LongLine.Shape.NONE
                : new LongLine.Shape(Duration.ofMillis(roundTrip), (double) connectionRate.bytes(),
                        (double) lineRate.bytes());
    }
}
