/**
 * A load generator for S3 endpoints, with a raw disk baseline. It shares the machine with the server, so it is minimal:
 * HTTP/1.1 over blocking sockets, unsigned payloads and one body pattern.
 *
 * <p>{@code MeasureCommand} runs the scenarios, {@code Load} drives concurrent clients, and {@code Report} writes the
 * results.
 */
@NullMarked
package io.spillway.bench;

import org.jspecify.annotations.NullMarked;
