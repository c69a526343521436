package io.spillway.cloud.azure;

import java.net.URI;
import java.net.URLDecoder;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.cloud.api.provider.InvalidTargetException;

import static java.nio.charset.StandardCharsets.UTF_8;

/** One way to authenticate to a storage account. {@code toString} describes it without its secret. */
sealed interface AzureLogin {
    record AccountKey(String account, String key) implements AzureLogin {
        @Override
        public String toString() {
            return "a key of storage account " + account;
        }
    }

    /** @param expiry empty if a stored access policy holds it */
    record Sas(String token, Optional<Instant> expiry) implements AzureLogin {
        static Sas parse(String given) throws InvalidTargetException {
            // Azure would read a plus in the signature as a space.
            String token = given.substring(given.indexOf('?') + 1).replace("+", "%2B");
            try {
                if (token.matches("[\\w%&=:,./~-]+") && parameter(token, "sig").isPresent()) {
                    return new Sas(token, parameter(token, "se")
                            .map(time -> OffsetDateTime.parse(time.contains("T") ? time : time + "T00:00Z")
                                    .toInstant()));
                }
            } catch (IllegalArgumentException | DateTimeParseException _) {
                // These exceptions are dropped, because their messages quote the token.
            }
            throw new InvalidTargetException(
                    "the SAS is incomplete or malformed; copy the whole token or URL, which contains sig=");
        }

        private static Optional<String> parameter(String token, String name) {
            return Stream.of(token.split("&")).filter(pair -> pair.startsWith(name + "=")).findFirst()
                    .map(pair -> URLDecoder.decode(pair.substring(name.length() + 1), UTF_8));
        }

        /** Refuses a token whose own fields rule out the target's work. A stored access policy cannot be seen. */
        void requireUsable(List<String> permissions, Instant now) throws InvalidTargetException {
            // Each permission's letter is its initial.
            List<String> missing = permissions.stream()
                    .filter(name -> parameter(token, "sp").filter(given -> given.indexOf(name.charAt(0)) < 0)
                            .isPresent())
                    .toList();
            if (!missing.isEmpty()) {
                throw new InvalidTargetException("the SAS lacks the permission to " + String.join(", ", missing)
                        + "; create one that may " + String.join(", ", permissions));
            }
            String types = parameter(token, "srt").orElse("co");
            if (!types.contains("c") || !types.contains("o") || !parameter(token, "ss").orElse("b").contains("b")) {
                throw new InvalidTargetException("the SAS lacks permission for containers or blobs;"
                        + " create one for the blob service (ss=b), with containers and objects (srt=co)");
            }
            // Azure's times are in UTC, so they sort as text. The margin allows for a slow clock.
            Optional<String> start = parameter(token, "st").filter(time -> time.matches("[\\dT:.Z-]+")
                    && time.compareTo(now.plus(Duration.ofMinutes(5)).toString()) > 0);
            if (start.isPresent()) {
                throw new InvalidTargetException("the SAS is not valid before " + start.get()
                        + "; create one without a start time, or correct this node's clock");
            }
        }

        /** Returns an error message if the SAS has expired. */
        Optional<String> expiryError(Instant now) {
            return expiry.filter(now::isAfter).map(
                    end -> "the SAS expired at " + end + "; replace the credentials with a new one");
        }

        @Override
        public String toString() {
            return expiry.map(end -> "a SAS that expires at " + end)
                    .orElse("a SAS that expires with its stored access policy");
        }
    }

    record ServicePrincipal(URI authority, String tenant, String client, String secret) implements AzureLogin {
        @Override
        public String toString() {
            return "the service principal " + client;
        }
    }

    /** @param client of a user-assigned identity */
    record ManagedIdentity(Optional<String> client) implements AzureLogin {
        @Override
        public String toString() {
            return client.map(id -> "the managed identity " + id).orElse("the node's system-assigned managed identity");
        }
    }

    /** A secondary site may know a target without its credentials. */
    record Missing(String reason) implements AzureLogin {
        @Override
        public String toString() {
            return "no credentials";
        }
    }
}
