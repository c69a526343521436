/** Large objects and expiry, as clients of every API see them. */
@NullMarked
package io.spillway.gateway.swift.manifest;

import org.jspecify.annotations.NullMarked;
