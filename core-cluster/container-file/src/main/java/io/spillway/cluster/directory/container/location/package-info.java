/** Where the data of a bucket's versions is: chunk files, packs, and the garbage notes of both. */
@NullMarked
package io.spillway.cluster.directory.container.location;

import org.jspecify.annotations.NullMarked;
