/**
 * Writes and reads encrypted objects, whole or by range, in the format of docs/internals/formats/encrypted-object.md.
 * This package does not store keys.
 */
@NullMarked
package io.spillway.tier.encryption;

import org.jspecify.annotations.NullMarked;
