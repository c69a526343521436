package io.spillway.admin;

import java.time.Instant;

import io.micronaut.serde.annotation.Serdeable;

/** An administration key, without its token. */
@Serdeable
public record AdminKeyAnswer(String name, String role, Instant created) {
    /** A key that was just made; its token is shown this once. */
    @Serdeable
    public record NewAdminKeyAnswer(String name, String role, String token) {
        @Override
        public String toString() {
            return "administration key " + name;
        }
    }
}
