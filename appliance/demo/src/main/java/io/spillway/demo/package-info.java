/**
 * {@code spillway demo}: tours of the appliance on real files. Each node runs as a process of its own, and a tour uses
 * it as any client would, through the S3 API, the admin API and the commands. Nothing here reaches into a running node.
 *
 * <p>{@code Demo} is the command, {@code Tour} is what it runs, and {@code ApplianceChild} is one node.
 */
@NullMarked
package io.spillway.demo;

import org.jspecify.annotations.NullMarked;
