/**
 * Disaster recovery from the backups in targets: it chooses the backups, and fences the lost node before the restored
 * one starts. The cluster rebuilds the files, behind a port.
 */
@NullMarked
package io.spillway.tier.restore;

import org.jspecify.annotations.NullMarked;
