/**
 * The commands that plan, commit, release and abandon moves and recalls, the imports straight into packs, and the
 * queries on intents. It knows intents, locations, the commands of objects, and the backup journal.
 */
@NullMarked
package io.spillway.cluster.directory.container.move;

import org.jspecify.annotations.NullMarked;
