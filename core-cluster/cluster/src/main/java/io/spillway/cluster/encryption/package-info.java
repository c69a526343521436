/** Server-side encryption in the store: the choice of keys, and the cipher on the write and read paths. */
@NullMarked
package io.spillway.cluster.encryption;

import org.jspecify.annotations.NullMarked;
