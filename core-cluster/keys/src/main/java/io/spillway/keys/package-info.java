/**
 * Key management. {@code MasterKey} encrypts the node's secrets, {@code AccountKeys} stores and shreds the accounts'
 * encryption keys, and {@code RecoveryKey} unwraps their backups after a disaster; {@code RecoveryKeyStore} holds its
 * public half. The key services wrap the data keys of objects.
 */
@NullMarked
package io.spillway.keys;

import org.jspecify.annotations.NullMarked;
