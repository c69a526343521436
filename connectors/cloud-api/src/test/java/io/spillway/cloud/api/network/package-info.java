@org.jspecify.annotations.NullMarked
package io.spillway.cloud.api.network;
