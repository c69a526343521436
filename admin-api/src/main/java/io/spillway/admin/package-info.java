/**
 * The administration API as its clients see it: what its routes answer, and a client that tells apart "it is not there" from
 * "it said no". Commands, pages and the demo speak to an appliance by these.
 */
@NullMarked
package io.spillway.admin;

import org.jspecify.annotations.NullMarked;
