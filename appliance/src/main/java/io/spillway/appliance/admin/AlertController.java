package io.spillway.appliance.admin;

import java.time.Instant;
import java.util.List;

import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Delete;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.PathVariable;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.AlertChannelAnswer;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.notifications.alert.AlertChannel;
import io.spillway.notifications.alert.Alerts;
import org.jspecify.annotations.Nullable;
/** The channels that receive alarms. */
@Controller("/v1/alert-channels")
@ExecuteOn(TaskExecutors.BLOCKING)
public class AlertController {
    private final Alerts alerts;

    AlertController(Alerts alerts) {
        this.alerts = alerts;
    }

    /** Every channel with its recent deliveries, without secrets. */
    @Get
    @Needs(Role.VIEWER)
    List<AlertChannelAnswer> listChannels() {
        return alerts.list().stream()
                .map(channel -> new AlertChannelAnswer(channel.name(), channel.type(), channel.destination(),
                        channel.problem(),
                        channel.deliveries().stream()
                                .map(sent -> new AlertChannelAnswer.AlertDelivery(
                                        Instant.ofEpochMilli(sent.epochMillis()), channel.name(), sent.subject(),
                                        sent.error()))
                                .toList()))
                .toList();
    }

    /** Adds or replaces a channel. */
    @Post
    @Needs(Role.OPERATOR)
    void addChannel(@Body NewChannel channel) throws ObjectStoreException {
        try {
            alerts.put(
                    new AlertChannel(nullToEmpty(channel.name()), nullToEmpty(channel.url()),
                            Boolean.TRUE.equals(channel.inside()),
                            nullToEmpty(channel.from()), nullToEmpty(channel.to()), nullToEmpty(channel.user()),
                            nullToEmpty(channel.password())));
        } catch (IllegalArgumentException e) {
            throw new HttpStatusException(HttpStatus.BAD_REQUEST, e.getMessage());
        }
    }

    /** Sends a test message. A failure has the receiver's error. */
    @Post("/{name}/tests")
    @Needs(Role.OPERATOR)
    void testChannel(@PathVariable String name) {
        alerts.test(requireChannel(name)).ifPresent(error -> {
            throw new HttpStatusException(HttpStatus.BAD_REQUEST, "delivery to channel " + name + " failed: " + error);
        });
    }

    /** Removes a channel and its delivery history. */
    @Delete("/{name}")
    @Needs(Role.OPERATOR)
    void removeChannel(@PathVariable String name) throws ObjectStoreException {
        alerts.remove(requireChannel(name));
    }

    private String requireChannel(String name) {
        if (alerts.list().stream().noneMatch(channel -> channel.name().equals(name))) {
            throw new HttpStatusException(HttpStatus.NOT_FOUND,
                    "there is no alert channel " + name + "; see: spillway alert list");
        }
        return name;
    }

    private static String nullToEmpty(@Nullable String field) {
        return field == null ? "" : field;
    }

    /** A webhook needs a name and a URL; an SMTP server also a sender and comma-separated recipients. */
    @Serdeable
    record NewChannel(@Nullable String name, @Nullable String url, @Nullable Boolean inside, @Nullable String from,
            @Nullable String to, @Nullable String user, @Nullable String password) {
        @Override
        public String toString() {
            return "alert channel " + name;
        }
    }
}
