/**
 * Assembles a storage node. {@code ClusterNode} opens the volumes and the directory, and schedules maintenance.
 * {@code ClusterObjectStore} serves object reads and writes. {@code Repair} rebuilds missing replicas and moves
 * misplaced ones. Configuration files and commands belong to the appliance module.
 */
@NullMarked
package io.spillway.cluster;

import org.jspecify.annotations.NullMarked;
