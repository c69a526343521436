/**
 * Read-only administrative queries: the cluster's status and an object's placement. Results are plain records, and
 * expose no path, address or secret of a node.
 */
@NullMarked
package io.spillway.cluster.api.view;

import org.jspecify.annotations.NullMarked;
