/**
 * Builds the administrator's view of the cluster from the directory and the conscience. It changes nothing and opens no
 * chunk.
 */
@NullMarked
package io.spillway.cluster.view;

import org.jspecify.annotations.NullMarked;
