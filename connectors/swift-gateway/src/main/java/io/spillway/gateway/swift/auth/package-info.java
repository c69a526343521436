/** Finds the principal of a request from its token or temporary URL. The store authorises it. */
@NullMarked
package io.spillway.gateway.swift.auth;

import org.jspecify.annotations.NullMarked;
