/** Mirrors objects across two targets of any kind, behind an ordinary {@link io.spillway.cloud.api.CloudStore}. */
@NullMarked
package io.spillway.cloud.api.pair;

import org.jspecify.annotations.NullMarked;
