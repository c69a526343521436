/** Finds and revokes what a leaked access key has created or granted. */
@NullMarked
package io.spillway.identity.leak;

import org.jspecify.annotations.NullMarked;
