/** What the client commands share: finding the appliance, confirming, waiting, exit codes. */
@NullMarked
package io.spillway.cli.common;

import org.jspecify.annotations.NullMarked;
