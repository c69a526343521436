/** Storage classes that clients ask for, and the port through which they become moves to targets. */
@NullMarked
package io.spillway.gateway.s3.storageclass;

import org.jspecify.annotations.NullMarked;
