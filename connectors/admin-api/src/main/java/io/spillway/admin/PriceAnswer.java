package io.spillway.admin;

import java.util.Map;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * The prices of a target.
 *
 * @param source of the prices in use; null if none are known
 * @param entered what an operator has entered; may be empty
 */
@Serdeable
@JsonInclude(JsonInclude.Include.ALWAYS)
public record PriceAnswer(String target, @Nullable String source, Map<String, String> entered) {}
