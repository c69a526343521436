/** Combines identity policies, the bucket policy and ACLs into one decision, in IAM's order. */
@NullMarked
package io.spillway.cluster.access;

import org.jspecify.annotations.NullMarked;
