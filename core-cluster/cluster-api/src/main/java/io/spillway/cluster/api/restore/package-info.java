/**
 * The ports that rebuild a lost node's directory from metadata backups, and report what is missing. This package does
 * not know where backups come from.
 */
@NullMarked
package io.spillway.cluster.api.restore;

import org.jspecify.annotations.NullMarked;
