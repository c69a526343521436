/**
 * Target ownership: a marker object under the prefix names one cluster and an epoch. It works the same for every kind
 * of target. An operator decides on takeovers.
 */
@NullMarked
package io.spillway.cloud.api.owner;

import org.jspecify.annotations.NullMarked;
