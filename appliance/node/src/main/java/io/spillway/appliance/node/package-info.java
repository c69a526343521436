/** Prepares a node before it serves: initialisation, bootstrap, migration and restore of its data directory. */
@NullMarked
package io.spillway.appliance.node;

import org.jspecify.annotations.NullMarked;
