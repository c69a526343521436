/** Pairing, encryption and delivery of messages over the S3 port. */
@NullMarked
package io.spillway.replication.transport;

import org.jspecify.annotations.NullMarked;
