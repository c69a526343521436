package io.spillway.cluster.directory.raft;

import java.util.concurrent.CompletableFuture;

/**
 * An operation that waits for its answer.
 *
 * @param deadline by {@link System#nanoTime}, after which its caller no longer waits
 */
@SuppressWarnings("ArrayRecordComponent") // never compared, and the array never leaves this package
record Proposal(byte[] operation, long deadline, CompletableFuture<byte[]> answer) {}
