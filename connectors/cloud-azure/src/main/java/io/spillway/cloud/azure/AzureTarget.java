package io.spillway.cloud.azure;

import java.net.URI;

import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.TargetIdentity;
/**
 * Where a target is.
 *
 * @param endpoint of the account's blob service, without a slash at the end
 * @param prefix empty, or ending with a slash
 */
record AzureTarget(URI endpoint, String container, String prefix) {
    /** What is left of Azure's 1,024 characters beside the longest key. */
    private static final int MAX_PREFIX = 200;

    AzureTarget {
        if (!container.matches("(?=.{3,63}$)[a-z0-9]+(-[a-z0-9]+)*")) {
            throw new IllegalArgumentException(
                    "a container's name has 3 to 63 lower-case letters, digits and single hyphens, unlike \""
                            + container + "\"");
        }
        if (prefix.length() > MAX_PREFIX || !isValidBlobName(new CloudKey(prefix + "key").value())) {
            throw new IllegalArgumentException(
                    "a prefix has at most " + MAX_PREFIX + " characters, and no dot before a slash");
        }
    }

    /** Azure drops a dot at the end of a segment, and takes 254 segments. */
    static boolean isValidBlobName(String name) {
        return !(name + "/").contains("./") && name.split("/").length <= 254;
    }

    TargetIdentity identity() {
        return new TargetIdentity("azure", endpoint.toString(), container, prefix);
    }
}
