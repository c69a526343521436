/**
 * Rebuilds a bucket whose metadata is lost on every member, by copying what backups, packs and chunk files hold into a
 * new bucket. {@link io.spillway.cluster.salvage.Salvages} is the entry point.
 */
@NullMarked
package io.spillway.cluster.salvage;

import org.jspecify.annotations.NullMarked;
