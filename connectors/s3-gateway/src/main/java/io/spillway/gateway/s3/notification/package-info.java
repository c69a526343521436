/** The event notification configuration of a bucket. */
@NullMarked
package io.spillway.gateway.s3.notification;

import org.jspecify.annotations.NullMarked;
