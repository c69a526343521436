/**
 * The control plane of tiering: targets, policies, backups, costs and encryption keys as operators manage them. The
 * tiering engine moves the bytes. Plain Java, without a framework or a vendor SDK.
 */
@NullMarked
package io.spillway.tiering;

import org.jspecify.annotations.NullMarked;
