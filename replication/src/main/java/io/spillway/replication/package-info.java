/**
 * Asynchronous replication between a primary and a secondary site. {@code SitePair} is the entry point, which pairs the
 * sites and runs one session with the peer. {@code PrimaryLoop} sends the primary's changes,
 * {@code SecondaryHandler} applies them, and {@code SiteRoles} decides which site is primary. The directory itself
 * produces and applies the change batches.
 */
@NullMarked
package io.spillway.replication;

import org.jspecify.annotations.NullMarked;
