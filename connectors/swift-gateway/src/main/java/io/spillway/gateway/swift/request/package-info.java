/** Swift's requests, responses, errors and metadata headers. */
@NullMarked
package io.spillway.gateway.swift.request;

import org.jspecify.annotations.NullMarked;
