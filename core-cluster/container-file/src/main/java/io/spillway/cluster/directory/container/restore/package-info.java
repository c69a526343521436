/**
 * The offline steps that turn a backup or imported metadata into a live file, and the scans of such a file for
 * disaster recovery and salvage. It may know every other package of the container's file, and none of them knows it.
 */
@NullMarked
package io.spillway.cluster.directory.container.restore;

import org.jspecify.annotations.NullMarked;
