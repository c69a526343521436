/** The scans by which policies select versions, and the versions that rules have expired. */
@NullMarked
package io.spillway.cluster.directory.container.policy;

import org.jspecify.annotations.NullMarked;
