package io.spillway.cloud.azure;

import java.net.URI;
import java.net.URLDecoder;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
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
                // Their messages quote the token.
            }
            throw new InvalidTargetException(
                    "the SAS is incomplete or malformed; copy the whole token or URL, which contains sig=");
        }

        private static Optional<String> parameter(String token, String name) {
            return Stream.of(token.split("&")).filter(pair -> pair.startsWith(name + "=")).findFirst()
                    .map(pair -> URLDecoder.decode(pair.substring(name.length() + 1), UTF_8));
        }

        /** The cause and the remedy, once it has expired. */
        Optional<String> expired(Instant now) {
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
