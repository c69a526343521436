/** The OpenStack Swift API, served by the S3 gateway's HTTP server on a second port. See docs/reference/swift.md. */
@NullMarked
package io.spillway.gateway.swift;

import org.jspecify.annotations.NullMarked;
