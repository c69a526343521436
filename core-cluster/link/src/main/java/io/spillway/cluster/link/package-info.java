/**
 * The transport between nodes: HTTP over mutual TLS. {@code NodeServer} accepts calls, {@code NodeClient} makes them
 * over pooled connections, and {@code NodeCertificates} holds the cluster's CA and the node's certificate. Other
 * modules define the services.
 */
@NullMarked
package io.spillway.cluster.link;

import org.jspecify.annotations.NullMarked;
