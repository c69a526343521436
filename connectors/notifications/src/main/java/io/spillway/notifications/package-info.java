/**
 * Bucket event notifications: at-least-once delivery from the buckets' change logs to webhooks.
 *
 * <p>{@code Webhooks} manages the receivers, {@code WebhookDelivery} sends events to one of them, and {@code Alerts}
 * sends alarms to people.
 */
@NullMarked
package io.spillway.notifications;

import org.jspecify.annotations.NullMarked;
