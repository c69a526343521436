/** Azurite, Microsoft's emulator of Azure Blob Storage. It has no versions and no immutability, and rehydrates at once. */
package io.spillway.system.azure;
