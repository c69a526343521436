/**
 * What is known of nodes and their volumes, and how fit each is for new chunks and for reads, as scores of 0 to 100. It
 * observes and scores; it neither places chunks nor repairs them.
 */
@NullMarked
package io.spillway.cluster.conscience;

import org.jspecify.annotations.NullMarked;
