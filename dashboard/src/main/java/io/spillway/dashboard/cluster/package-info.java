/** The map of nodes and disks. */
@NullMarked
package io.spillway.dashboard.cluster;

import org.jspecify.annotations.NullMarked;
