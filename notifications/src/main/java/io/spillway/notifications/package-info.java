/** Bucket event notifications: at-least-once delivery from the buckets' change logs to webhooks. */
@NullMarked
package io.spillway.notifications;

import org.jspecify.annotations.NullMarked;
