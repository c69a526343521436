/** The intents of a bucket's moves and recalls, and the commands that commit them. */
@NullMarked
package io.spillway.cluster.directory.container.move;

import org.jspecify.annotations.NullMarked;
