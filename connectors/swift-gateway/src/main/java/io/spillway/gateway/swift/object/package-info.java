/** Operations on objects. */
@NullMarked
package io.spillway.gateway.swift.object;

import org.jspecify.annotations.NullMarked;
