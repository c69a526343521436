package io.spillway.appliance.admin;

import java.io.IOException;
import java.util.Locale;

import io.micronaut.context.annotation.Primary;
import io.micronaut.core.type.Argument;
import io.micronaut.serde.Decoder;
import io.micronaut.serde.Deserializer;
import jakarta.inject.Singleton;

/**
 * Micronaut reads every string but "true" as false, so that {@code "readOnly": "True"} would create a key that writes.
 */
@Singleton
@Primary
final class StrictBooleans implements Deserializer<Boolean> {
    @Override
    public Boolean deserialize(Decoder decoder, DecoderContext context, Argument<? super Boolean> type)
            throws IOException {
        String text = String.valueOf(decoder.decodeArbitrary());
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "yes", "1" -> true;
            case "false", "no", "0", "" -> false;
            default -> throw decoder.createDeserializationException("write true or false", text);
        };
    }
}
