/**
 * Translates requests into permissions and condition keys, and serves bucket policies, ACLs, object ownership and the
 * public access block. The store makes the decisions.
 */
@NullMarked
package io.spillway.gateway.s3.access;

import org.jspecify.annotations.NullMarked;
