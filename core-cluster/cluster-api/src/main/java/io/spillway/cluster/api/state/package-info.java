/** The catalogue of persistent state, and the ports through which key rotation and site replication reach each kind. */
@NullMarked
package io.spillway.cluster.api.state;

import org.jspecify.annotations.NullMarked;
