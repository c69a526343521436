package io.spillway.cloud.ec2;

import java.util.Optional;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.machine.RentedMachines;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.DefaultAwsRegionProviderChain;

/** Amazon EC2, with the credentials, the region and the endpoints that the AWS command line would take. */
public final class Ec2Cloud implements RentedMachines.Cloud {
    @Override
    public String name() {
        return "ec2";
    }

    @Override
    public RentedMachines machines(Optional<String> region, String owner) throws CloudException {
        return new Ec2Machines(region.isPresent() ? Region.of(region.get()) : defaultRegion(), owner);
    }

    private static Region defaultRegion() throws CloudException {
        try {
            return new DefaultAwsRegionProviderChain().getRegion();
        } catch (SdkClientException e) {
            throw new CloudException.Refused("no region of AWS was given", "add --region, such as eu-west-1", e);
        }
    }
}
