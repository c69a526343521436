/**
 * Runs a second site on Amazon EC2. {@code Ec2Machines} manages instances and security groups, {@code StagingBucket}
 * delivers the package, and {@code Ec2Prices} estimates the cost. The module is not on the appliance's class path,
 * because the EC2 SDK is large.
 */
@NullMarked
package io.spillway.cloud.ec2;

import org.jspecify.annotations.NullMarked;
