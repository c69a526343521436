/**
 * A model of the tiering engine, which plans and cost estimates share. {@link io.spillway.policy.forecast.Timelines}
 * says what the rules want of each version at each run, and {@link io.spillway.policy.forecast.Replay} plays those runs
 * in order, with budgets, windows, lines, packs, backups and audits. Nothing here reads a clock or a catalogue, or adds
 * up money.
 */
@NullMarked
package io.spillway.policy.forecast;

import org.jspecify.annotations.NullMarked;
