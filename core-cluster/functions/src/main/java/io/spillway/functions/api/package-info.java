/**
 * The values and ports that the registry, the triggers and the runtime of functions share.
 *
 * <p>{@code FunctionRegistry} deploys functions, {@code WasmRuntime} runs them, and {@code RequestFunctions} applies
 * them to GETs and PUTs.
 */
@NullMarked
package io.spillway.functions.api;

import org.jspecify.annotations.NullMarked;
