/**
 * A fake of Azure Blob Storage for what Azurite lacks. Its sources are Microsoft's REST reference, the articles on versioning, version-level
 * immutability and rehydration, and the answers of the service that Microsoft's SDKs have recorded. Where they are silent, it takes the
 * reading that is harder for a client. It shares no code with the connector, and checks no signature.
 */
package io.spillway.cloud.azure.fake;
