package io.spillway.system.tier;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** The test of a {@link TierScenario} never crashes its node, which therefore runs in the tests' JVM. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@interface Embedded {
}
