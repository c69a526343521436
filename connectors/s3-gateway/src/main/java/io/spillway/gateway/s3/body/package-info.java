/**
 * Streams request bodies to the store, decoding {@code aws-chunked} and verifying signatures and hashes on the way. A
 * mismatch ends the stream with an exception, so a corrupt write is never committed.
 */
@NullMarked
package io.spillway.gateway.s3.body;

import org.jspecify.annotations.NullMarked;
