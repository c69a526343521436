/** The service provider interface through which a vendor module offers a type of target. */
@NullMarked
package io.spillway.cloud.api.provider;

import org.jspecify.annotations.NullMarked;
