package io.spillway.dashboard;

import java.io.Serial;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

import io.micronaut.http.HttpRequest;
import io.spillway.cluster.api.name.NamespaceName;

/**
 * Asks before a form replaces something that its page has not shown. The form names the version that it began with in
 * {@code part/seen.jte}; controls.js asks the question, and repeats the request with the answer.
 */
public final class Overwrite {
    public static final String FIELD = "seen";
    /** Carries the stored version: in a response as the question, and in a request as the consent to replace it. */
    static final String HEADER = "X-Spillway-Overwrite";
    private static final String NOTHING_SEEN = "none";

    /** The user has not yet agreed to replace this version. */
    static final class Unconfirmed extends RuntimeException {
        @Serial
        private static final long serialVersionUID = 1;
        private final String version;

        Unconfirmed(String message, String version) {
            super(message);
            this.version = version;
        }

        String version() {
            return version;
        }
    }

    private Overwrite() {}

    /**
     * Returns if nothing is stored, if the form began with what is stored, or if the user has agreed to replace it.
     *
     * @param stored any text that changes with each version
     */
    public static void askFirst(HttpRequest<?> request, Map<String, String> form, String subject,
            Optional<String> stored) {
        String seen = form.getOrDefault(FIELD, NOTHING_SEEN);
        String version = stored.map(Overwrite::fingerprint).orElse(seen);
        if (!version.equals(seen) && !version.equals(request.getHeaders().get(HEADER))) {
            throw new Unconfirmed(subject + (seen.equals(NOTHING_SEEN)
                    ? " exists already."
                    : " has a newer version than the one that you began with."), version);
        }
    }

    /** Asks if the form's {@code name} is one of these. */
    public static void askIfTaken(HttpRequest<?> request, Map<String, String> form, String kind, Stream<String> taken) {
        String name = NamespaceName.local(form.getOrDefault("name", "").strip());
        askFirst(request, form, kind + " " + name, taken.map(NamespaceName::local).filter(name::equals).findAny());
    }

    public static String fingerprint(String version) {
        return UUID.nameUUIDFromBytes(version.getBytes(StandardCharsets.UTF_8)).toString();
    }
}
