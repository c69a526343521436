package io.spillway.cluster.api.event;

import java.util.List;

import io.spillway.cluster.api.name.ObjectKey;

/**
 * Sends some events of a bucket to a webhook.
 *
 * @param kind the type of destination that the client named
 * @param arn the destination as the client wrote it
 * @param events names that {@link ObjectEvent#matching} accepts
 */
public record NotificationRule(String id, Kind kind, String arn, String webhook, List<String> events, String prefix,
        String suffix) {
    /** S3 has three kinds of receivers. Here each of them is a webhook. */
    public enum Kind {
        QUEUE, TOPIC, FUNCTION
    }

    public NotificationRule {
        events = List.copyOf(events);
    }

    public boolean matches(ObjectEvent event, ObjectKey key) {
        return key.value().startsWith(prefix) && key.value().endsWith(suffix)
                && events.stream().anyMatch(name -> ObjectEvent.matching(name).contains(event));
    }

    /** Returns the name under which the webhook follows the bucket's change log. */
    public String followerName() {
        return followerName(webhook);
    }

    public static String followerName(String webhook) {
        return "webhook " + webhook;
    }
}
