package io.spillway.cluster.api.access;

import java.net.InetAddress;

/**
 * The original sender of a request, in front of any trusted proxy or forwarding node.
 *
 * @param secure whether it used TLS
 */
public record Client(InetAddress address, boolean secure) {}
