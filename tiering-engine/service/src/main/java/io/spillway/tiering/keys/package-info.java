/** The wrapped copies of account keys in targets. */
@NullMarked
package io.spillway.tiering.keys;

import org.jspecify.annotations.NullMarked;
