/**
 * Protocol-independent transfers over high-latency links. {@code Lane} adapts the number of concurrent requests,
 * {@code TransferMemory} bounds their buffers, and {@code ParallelRead} joins concurrent range requests into one
 * stream. {@code Parallel} processes a list of items on a fixed number of threads.
 */
@NullMarked
package io.spillway.line;

import org.jspecify.annotations.NullMarked;
