/**
 * The durable configuration of a namespace, such as targets and policies, stored through the directory's log. This
 * package does not interpret a target's settings or a policy's text.
 */
@NullMarked
package io.spillway.cluster.api.registry;

import org.jspecify.annotations.NullMarked;
