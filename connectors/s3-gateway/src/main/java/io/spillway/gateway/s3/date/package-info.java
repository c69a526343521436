/** Timestamp formats of S3 headers and documents. Errors use them too, so this package depends on no other. */
@NullMarked
package io.spillway.gateway.s3.date;

import org.jspecify.annotations.NullMarked;
