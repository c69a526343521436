/**
 * Azure Blob Storage as a cloud target, on Microsoft's SDK. The SDK's pipeline signs and retries every request, and no type of the SDK
 * leaves the package. Blobs are named by their entity tags; docs/internals/adr/0050-azure.md has the reasons.
 */
@NullMarked
package io.spillway.cloud.azure;

import org.jspecify.annotations.NullMarked;
