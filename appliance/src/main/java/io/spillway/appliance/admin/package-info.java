/**
 * The administration API: REST on a port of its own. Each route names the role that it needs ({@code Needs}). It asks
 * the cluster through the ports of {@code cluster-api} and decides nothing itself.
 */
@NullMarked
package io.spillway.appliance.admin;

import org.jspecify.annotations.NullMarked;
