/**
 * Bytes as they stand in a target that is not to read them: the format that docs/internals/formats/encrypted-object.md
 * describes, made from a source and read back, whole or in ranges. Where keys are kept is not known here.
 */
@NullMarked
package io.spillway.tier.encryption;

import org.jspecify.annotations.NullMarked;
