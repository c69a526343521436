/**
 * The control plane of tiering: targets, policies, backups, costs and encryption keys. {@code TargetAdministration}
 * adds and changes targets, {@code PolicyRegistry} holds the compiled policies, and {@code PolicyScheduler} runs them.
 * The tiering engine moves the bytes. No framework or vendor SDK belongs here.
 */
@NullMarked
package io.spillway.tiering;

import org.jspecify.annotations.NullMarked;
