/**
 * The OpenStack Swift API, served by the S3 gateway's HTTP server on a second port. {@code SwiftService} authenticates
 * and routes requests, {@code ContainerNames} maps containers to buckets, and {@code SwiftFilters} joins large objects
 * and hides expired ones. See docs/reference/swift.md.
 */
@NullMarked
package io.spillway.gateway.swift;

import org.jspecify.annotations.NullMarked;
