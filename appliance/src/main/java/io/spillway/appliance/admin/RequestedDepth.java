package io.spillway.appliance.admin;

import java.util.Optional;

import io.micronaut.http.HttpStatus;
import io.micronaut.http.exceptions.HttpStatusException;
import io.spillway.cluster.api.verdict.Depth;
import org.jspecify.annotations.Nullable;

/** Reads the field {@code depth} of a request for a verification. */
final class RequestedDepth {
    private RequestedDepth() {}

    static Depth atLeast(Depth least, @Nullable String text) {
        try {
            return Depth.parse(Optional.ofNullable(text), least);
        } catch (IllegalArgumentException e) {
            throw new HttpStatusException(HttpStatus.BAD_REQUEST, String.valueOf(e.getMessage()));
        }
    }
}
