package io.spillway.functions.api;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.object.ObjectRef;

/**
 * One call of a function.
 *
 * @param event an S3 event such as {@code ObjectCreated:Put}, or {@code Schedule}, {@code Batch}, {@code Get} or
 *     {@code Put}
 * @param time of the event; the same in each retry
 * @param parameters from the request or the operator
 * @param depth how many functions' writes led to this call; 0 if a client caused it
 * @param dryRun writes, tags and HTTP calls are reported as effects and not carried out
 */
public record Invocation(String event, Instant time, Optional<ObjectRef> object, long size,
        Map<String, String> parameters, int depth, boolean dryRun) {}
