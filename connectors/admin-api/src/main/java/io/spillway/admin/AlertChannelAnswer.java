package io.spillway.admin;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.micronaut.serde.annotation.Serdeable;
/**
 * An alert channel, without secrets.
 *
 * @param type {@code email} or {@code webhook}
 * @param problem empty unless the last delivery failed
 * @param deliveries newest first
 */
@Serdeable
@JsonInclude(JsonInclude.Include.ALWAYS)
public record AlertChannelAnswer(String name, String type, String destination, String problem,
        List<AlertDelivery> deliveries) {
    /** Records one attempt to deliver an alert. The error is empty after a success. */
    @Serdeable
    @JsonInclude(JsonInclude.Include.ALWAYS)
    public record AlertDelivery(Instant time, String channel, String subject, String error) {}

    /** Merges the deliveries of several channels, newest first. */
    public static List<AlertDelivery> history(AlertChannelAnswer[] channels) {
        return Stream.of(channels).flatMap(channel -> channel.deliveries().stream())
                .sorted(Comparator.comparing(AlertDelivery::time).reversed()).toList();
    }
}
