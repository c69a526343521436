/** What access decisions are made from: the caller's identity, the request, and a bucket's policy and ACLs. */
@NullMarked
package io.spillway.cluster.api.access;

import org.jspecify.annotations.NullMarked;
