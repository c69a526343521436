package io.spillway.admin;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;

import io.micronaut.serde.annotation.Serdeable;
import io.spillway.cluster.api.text.DataSize;

/**
 * The line to a target, as a probe has {@code measured} it from the leader. Rates are in bytes a second: of one
 * connection, and of all.
 */
@Serdeable
public record LineAnswer(Instant measured, double roundTripMillis, long connectionUpload, long connectionDownload,
        long upload, long download) {
    /** Shown before a measurement. */
    public static final String COST = "It sends and fetches up to 256 MiB in up to 300 requests each way, and"
            + " ignores rate limits."
            + " That usually takes less than a minute, and costs about 3 cents at the list prices of AWS.";

    @Override
    public String toString() {
        return ("round trip %.0f ms; upload %s/s (one connection %s/s); download %s/s (one connection %s/s);"
                + " measured on %s")
                .formatted(roundTripMillis, new DataSize(upload), new DataSize(connectionUpload),
                        new DataSize(download),
                        new DataSize(connectionDownload), LocalDate.ofInstant(measured, ZoneOffset.UTC));
    }

    /** How long a planned transfer takes, and the rate that is the {@code basis} of this. */
    @Serdeable
    public record TimeEstimate(long seconds, String basis) {
        @Override
        public String toString() {
            return "about " + ActivityAnswer.time(seconds) + ", by " + basis;
        }
    }
}
