/** Sends alarms to people, by e-mail and through Slack-compatible webhooks. */
@NullMarked
package io.spillway.notifications.alert;

import org.jspecify.annotations.NullMarked;
