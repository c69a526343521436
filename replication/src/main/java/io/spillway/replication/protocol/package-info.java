/** The messages between sites. Record components are field names on the wire: never rename them. */
@NullMarked
package io.spillway.replication.protocol;

import org.jspecify.annotations.NullMarked;
