/**
 * Site replication of a bucket: building and applying sections, comparing two sites, changing roles, and keeping what
 * has diverged. It knows the change log, the history, the settings, and the commands of objects and moves, but no
 * rollback.
 */
@NullMarked
package io.spillway.cluster.directory.container.site;

import org.jspecify.annotations.NullMarked;
