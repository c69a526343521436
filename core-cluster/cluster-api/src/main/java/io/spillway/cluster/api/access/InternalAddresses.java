package io.spillway.cluster.api.access;

import java.net.Inet6Address;
import java.net.InetAddress;
/** Addresses that webhooks and functions reach only with the operator's consent. */
public final class InternalAddresses {
    private InternalAddresses() {}

    /** Whether an address is outside the public Internet: IANA's special-purpose registries. */
    public static boolean contains(InetAddress address) {
        if (address.isAnyLocalAddress() || address.isLoopbackAddress() || address.isLinkLocalAddress()
                || address.isSiteLocalAddress() || address.isMulticastAddress()) {
            return true;
        }
        byte[] bytes = address.getAddress();
        int first = bytes[0] & 0xff;
        int second = bytes[1] & 0xff;
        if (address instanceof Inet6Address) {
            // Only 2000::/3 is public in IPv6. Within it, 2002::/16 and 2001::/32 embed IPv4 addresses.
            return first >> 5 != 1 || (first == 0x20 && second == 2)
                    || (first == 0x20 && second == 1 && bytes[2] == 0 && bytes[3] == 0);
        }
        return first == 0 || first >= 240 || (first == 100 && second >> 6 == 1)
                || (first == 192 && second == 0 && bytes[2] == 0) || (first == 198 && second >> 1 == 9);
    }
}
