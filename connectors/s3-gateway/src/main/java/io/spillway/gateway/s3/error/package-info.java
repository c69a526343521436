/** S3's error codes and statuses, and the mapping of store exceptions to them. Errors are serialised elsewhere. */
@NullMarked
package io.spillway.gateway.s3.error;

import org.jspecify.annotations.NullMarked;
