/** The headers of server-side encryption, and a bucket's encryption configuration. */
@NullMarked
package io.spillway.gateway.s3.encryption;

import org.jspecify.annotations.NullMarked;
