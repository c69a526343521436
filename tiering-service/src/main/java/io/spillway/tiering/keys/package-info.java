/** Key management: account keys, their wrapped copies in targets, the recovery key and master key rotation. */
@NullMarked
package io.spillway.tiering.keys;

import org.jspecify.annotations.NullMarked;
