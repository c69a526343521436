/** Accounts and containers: their names, metadata, ACLs and listings. */
@NullMarked
package io.spillway.gateway.swift.container;

import org.jspecify.annotations.NullMarked;
