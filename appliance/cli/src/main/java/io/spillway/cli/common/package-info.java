/**
 * What the client commands share: finding the appliance, confirming, waiting, exit codes.
 *
 * <p>A command extends {@code ClientCommand}, locates the appliance with {@code ApplianceOptions}, and returns an
 * {@code ExitCode}.
 */
@NullMarked
package io.spillway.cli.common;

import org.jspecify.annotations.NullMarked;
