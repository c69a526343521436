/**
 * Amazon S3 and compatible services as a target. {@code S3TargetProvider} validates its options, {@code S3CloudStore}
 * implements the store, and {@code S3Detection} finds how a service differs from AWS.
 *
 * <p>Only the SDK's synchronous client retries, and none of its types or errors leaves the package.
 */
@NullMarked
package io.spillway.cloud.s3;

import org.jspecify.annotations.NullMarked;
