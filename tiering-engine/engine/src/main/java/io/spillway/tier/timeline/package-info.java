/**
 * Keeps a cloned or reverted appliance from changing a target. {@link io.spillway.tier.timeline.Timeline} detects a
 * second writer, {@link io.spillway.tier.timeline.FencedCloudStore} enforces the result, and
 * {@link io.spillway.tier.timeline.BackupBranches} keeps the backups of two copies apart.
 */
@NullMarked
package io.spillway.tier.timeline;

import org.jspecify.annotations.NullMarked;
