package io.spillway.notifications.alert;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Arrays;

import io.spillway.notifications.WebhookClient.CheckingResolver;

/**
 * A destination for alerts. The component names are stored.
 *
 * @param url a webhook, whose path is a secret, or an SMTP server
 * @param inside whether the host may have a private address
 * @param to comma-separated; like the other mail fields, empty for a webhook
 */
public record AlertChannel(String name, String url, boolean inside, String from, String to, String user,
        String password) {
    private static final int MAX_CHARS = 4000;

    /** Error messages never quote the URL. */
    public void validate() {
        require(name.matches("[A-Za-z0-9][\\w-]{0,62}"), "a channel name has 1 to 63 letters, digits, - and _");
        require((url + from + to + user + password).length() <= MAX_CHARS,
                "a channel's settings have at most " + MAX_CHARS + " characters");
        require(hasValidUrl(),
                "the URL is invalid; write https://HOST/PATH, smtp://HOST:PORT (STARTTLS), smtps://HOST:PORT"
                        + " or smtp+plain://HOST:PORT, without a user");
        if (isMail()) {
            require(MailSender.addresses(from).length == 1 && MailSender.addresses(to).length > 0,
                    "an e-mail channel needs one sender (from) and at least one recipient (to)");
            require(user.isEmpty() == password.isEmpty(), "give both user and password, or neither");
            require(user.isEmpty() || !url.startsWith("smtp+plain"),
                    "a login needs encryption; use STARTTLS (smtp://) or TLS (smtps://)");
        } else {
            require((from + to + user + password).isEmpty(),
                    "from, to, user and password apply only to e-mail channels");
        }
        new CheckingResolver(inside).requirePermitted(uri().getHost());
    }

    private boolean hasValidUrl() {
        try {
            URI uri = new URI(url);
            return url.matches("(https?|smtps?|smtp\\+plain)://[^#]+") && uri.getHost() != null
                    && uri.getUserInfo() == null && uri.getPort() <= 65_535;
        } catch (URISyntaxException _) {
            return false;
        }
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }

    private static final int SHORTEST_TOKEN = 8;

    URI uri() {
        return URI.create(url);
    }

    public boolean isMail() {
        return url.startsWith("smtp");
    }

    /** Describes where messages go, without secrets. */
    public String destination() {
        return (isMail() ? to + " via " : "") + uri().getScheme() + "://" + uri().getAuthority();
    }

    /** Removes secrets from an error, since servers may echo the request. */
    String redact(String error) {
        String text = error;
        for (String secret : Arrays.asList(password, uri().getRawPath(), uri().getRawQuery())) {
            if (secret != null && secret.length() > 1) {
                text = text.replace(secret, "[hidden]");
            }
        }
        // An echo may be escaped or cut short.
        for (String part : (uri().getRawPath() + "?" + uri().getRawQuery()).split("[^\\w-]+")) {
            if (part.length() >= SHORTEST_TOKEN) {
                text = text.replaceAll(part.substring(0, SHORTEST_TOKEN) + "[\\w-]*", "[hidden]");
            }
        }
        return text;
    }

    @Override
    public String toString() {
        return "alert channel " + name;
    }
}
