/**
 * Imports from a bucket of another S3 service. The AWS SDK does not leave this package, and only sends reads.
 */
@NullMarked
package io.spillway.transfer.s3;

import org.jspecify.annotations.NullMarked;
