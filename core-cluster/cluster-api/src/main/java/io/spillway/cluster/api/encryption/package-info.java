/** The keys and stored metadata of server-side encryption, and the port to key services. */
@NullMarked
package io.spillway.cluster.api.encryption;

import org.jspecify.annotations.NullMarked;
