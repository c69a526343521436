/**
 * {@code spillway demo}: tours of the appliance on real files. Each node runs as a process of its own, and a tour uses
 * it as any client would, through the S3 API, the admin API and the commands. Nothing here reaches into a running node.
 */
@NullMarked
package io.spillway.demo;

import org.jspecify.annotations.NullMarked;
