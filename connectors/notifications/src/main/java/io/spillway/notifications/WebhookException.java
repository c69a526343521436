package io.spillway.notifications;

/** An operation on a webhook was refused. The message names the cause and the remedy. */
public final class WebhookException extends Exception {
    WebhookException(String message) {
        super(message);
    }
}
