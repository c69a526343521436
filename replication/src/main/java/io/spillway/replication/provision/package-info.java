/**
 * Provisions a cloud instance as the secondary site. It runs in the command line, with the credentials of its user;
 * vendor calls are in connectors such as {@code cloud-ec2}.
 */
@NullMarked
package io.spillway.replication.provision;

import org.jspecify.annotations.NullMarked;
