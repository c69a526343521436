/**
 * Azure Blob Storage as a target. {@code AzureTargetProvider} validates its options, {@code AzureCloudStore} implements
 * the store, and {@code AzurePuts} uploads and verifies blobs.
 *
 * <p>Microsoft's SDK signs and retries every request, and none of its types leaves the package. Blobs are identified by
 * ETag; docs/internals/adr/0050-azure.md has the reasons.
 */
@NullMarked
package io.spillway.cloud.azure;

import org.jspecify.annotations.NullMarked;
