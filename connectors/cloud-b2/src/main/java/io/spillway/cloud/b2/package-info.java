/**
 * Backblaze B2 as a target, through its SDK and native API. {@code B2TargetProvider} validates its options,
 * {@code B2CloudStore} implements the store, and {@code BoundedRetry} limits the SDK's retries, which are the only
 * ones.
 *
 * <p>Objects are identified by file ID, hide markers are never created, and no type or error of the SDK leaves the
 * package.
 */
@NullMarked
package io.spillway.cloud.b2;

import org.jspecify.annotations.NullMarked;
