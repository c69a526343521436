package io.spillway.cloud.ec2;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.machine.RentedMachines;
import io.spillway.cloud.api.network.Route;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.BlockDeviceMapping;
import software.amazon.awssdk.services.ec2.model.CreditSpecificationRequest;
import software.amazon.awssdk.services.ec2.model.Filter;
import software.amazon.awssdk.services.ec2.model.Image;
import software.amazon.awssdk.services.ec2.model.Instance;
import software.amazon.awssdk.services.ec2.model.InstanceStateName;
import software.amazon.awssdk.services.ec2.model.IpPermission;
import software.amazon.awssdk.services.ec2.model.IpRange;
import software.amazon.awssdk.services.ec2.model.ResourceType;
import software.amazon.awssdk.services.ec2.model.SecurityGroup;
import software.amazon.awssdk.services.ec2.model.Tag;
import software.amazon.awssdk.services.ec2.model.TagSpecification;
import software.amazon.awssdk.services.ec2.model.VolumeType;
import software.amazon.awssdk.services.s3.S3Client;

import static io.spillway.cloud.ec2.Ec2Calls.RETRY_AFTER;
import static io.spillway.cloud.ec2.Ec2Calls.call;
import static io.spillway.cloud.ec2.Ec2Calls.callUntilConsistent;
import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Machines of one appliance in a region of EC2. Each site has an instance, a security group, and for the time of its
 * installation a package in a bucket. All carry the site's name and the appliance's id.
 */
final class Ec2Machines implements RentedMachines {
    private static final String SITE_TAG = "spillway:site";
    private static final String OWNER_TAG = "spillway:owner";
    /** What marks our own rule in a security group; an operator may add others. */
    private static final String INGRESS_RULE_DESCRIPTION = "the first site";
    /** This service returns the caller's public IP address. */
    private static final URI CHECK_IP_URL = URI.create("https://checkip.amazonaws.com/");
    private static final Duration CHECK_IP_TIMEOUT = Duration.ofSeconds(10);

    private final Region region;
    private final String owner;
    private final RoutedHttpClient http = new RoutedHttpClient();
    private final Ec2Client ec2;
    private final S3Client s3;
    private final StagingBucket staging;

    Ec2Machines(Region region, String owner) {
        this.region = region;
        this.owner = owner;
        this.ec2 = Ec2Client.builder().region(region).httpClient(http).build();
        this.s3 = S3Client.builder().region(region).httpClient(http).build();
        this.staging = new StagingBucket(s3, region, owner);
    }

    @Override
    public String clients() throws CloudException {
        HttpClient.Builder builder = HttpClient.newBuilder().connectTimeout(CHECK_IP_TIMEOUT);
        if (Route.fromEnvironment(CHECK_IP_URL) instanceof Route.Proxied proxy) {
            builder.proxy(ProxySelector.of(InetSocketAddress.createUnresolved(proxy.host(), proxy.port())));
        }
        try (HttpClient client = builder.build()) {
            HttpResponse<String> answer = client.send(HttpRequest.newBuilder(CHECK_IP_URL).timeout(CHECK_IP_TIMEOUT)
                    .build(),
                    HttpResponse.BodyHandlers.ofString());
            String address = answer.body().strip();
            if (answer.statusCode() == 200 && address.matches("[0-9]{1,3}(\\.[0-9]{1,3}){3}")) {
                return address + "/32";
            }
            throw new IOException("it answered " + answer.statusCode());
        } catch (IOException e) {
            throw new CloudException.Refused("asking " + CHECK_IP_URL + " for the address of this site failed",
                    e.getMessage() + "; give the address with --from, such as 203.0.113.7/32", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CloudException.Unavailable("the lookup of this site's address was interrupted", RETRY_AFTER,
                    e);
        }
    }

    @Override
    public Cost cost(Size size) {
        return Ec2Prices.of(region.id(), size);
    }

    @Override
    public Optional<Machine> find(String site) throws CloudException {
        Optional<Instance> found = instances(site).stream().min(Comparator.comparing(Instance::launchTime));
        return found.isEmpty() ? Optional.empty() : Optional.of(machine(found.get()));
    }

    private List<Instance> instances(String site) throws CloudException {
        return call("looking for the machine of site " + site,
                () -> ec2
                        .describeInstancesPaginator(request -> request.filters(tagFilter(SITE_TAG, site),
                                tagFilter(OWNER_TAG, owner),
                                filter("instance-state-name", "pending", "running", "stopping", "stopped")))
                        .reservations().stream().flatMap(reservation -> reservation.instances().stream()).toList());
    }

    private Machine machine(Instance instance) throws CloudException {
        String data = callUntilConsistent("reading how " + instance.instanceId() + " was started", () -> ec2
                .describeInstanceAttribute(request -> request.instanceId(instance.instanceId()).attribute("userData"))
                .userData().value());
        String invitation = new String(Base64.getDecoder().decode(data), UTF_8).lines()
                .filter(line -> line.startsWith("invitation=")).findFirst()
                .orElseThrow(() -> new CloudException.Refused(instance.instanceId() + " is of no use",
                        "its user data are not those of a site; remove it with: spillway site terminate"));
        return machine(instance, invitation.substring("invitation='".length(), invitation.length() - 1));
    }

    private static Machine machine(Instance instance, String invitation) {
        State state = switch (instance.state().name()) {
            case RUNNING -> State.RUNNING;
            case STOPPED -> State.STOPPED;
            case STOPPING, SHUTTING_DOWN, TERMINATED -> State.STOPPING;
            case PENDING, UNKNOWN_TO_SDK_VERSION -> State.STARTING;
        };
        return new Machine(instance.instanceId(), state,
                Optional.ofNullable(instance.publicIpAddress()).filter(address -> !address.isEmpty()), invitation);
    }

    @Override
    public Machine launch(String site, Size size, Contents contents, Consumer<String> progress) throws CloudException {
        requireProcessor(size.type(), contents.processor());
        progress.accept("choosing an image");
        Image image = image(contents.processor());
        SecurityGroup group = findOrCreateGroup(site);
        admit(group, contents.port(), contents.clients());
        String account = account();
        String address = staging.stagePackage(account, contents, progress);
        String restore = contents.restore().isPresent()
                ? staging.stageRestoreScript(account, EncryptedRestoreScript.of(contents.restore().get()))
                : "";
        progress.accept("starting a machine");
        String data = """
                #!/usr/bin/env bash
                package='%s'
                sha256='%s'
                invitation='%s'
                namespace='%s'
                namespace_region='%s'
                port='%d'
                %s%s""".formatted(address, contents.sha256(), contents.invitation(), contents.namespace(),
                contents.region(), contents.port(), restore,
                Ec2Prices.resource("first-boot.sh"));
        Instance started = callUntilConsistent("starting a " + size.type(),
                () -> ec2.runInstances(request -> request.minCount(1)
                        .maxCount(1).imageId(image.imageId()).instanceType(size.type())
                        .securityGroupIds(group.groupId())
                        .userData(Base64.getEncoder().encodeToString(data.getBytes(UTF_8)))
                        .creditSpecification(credits(size.type()))
                        // IMDSv2 with a hop limit of 1 protects the user data from server-side request forgery.
                        .metadataOptions(metadata -> metadata.httpTokens("required").httpPutResponseHopLimit(1))
                        .blockDeviceMappings(BlockDeviceMapping.builder().deviceName(image.rootDeviceName())
                                .ebs(volume -> volume.volumeSize(size.gigabytes()).volumeType(VolumeType.GP3)
                                        .encrypted(true)
                                        .deleteOnTermination(true))
                                .build())
                        .tagSpecifications(tags(ResourceType.INSTANCE, site), tags(ResourceType.VOLUME, site)))
                        .instances()
                        .getFirst());
        return machine(started, contents.invitation());
    }

    /** Burstable types start with unlimited CPU credits, whose surcharge the price that was shown does not include. */
    private static @Nullable CreditSpecificationRequest credits(String type) {
        return type.matches("t[2-9].*") ? CreditSpecificationRequest.builder().cpuCredits("standard").build() : null;
    }

    private void requireProcessor(String type, String processor) throws CloudException {
        List<String> known = call("asking for the type " + type, () -> ec2
                .describeInstanceTypes(request -> request.instanceTypesWithStrings(type)).instanceTypes().getFirst()
                .processorInfo().supportedArchitecturesAsStrings());
        if (!known.contains(processor)) {
            throw new CloudException.Refused("the package is for " + processor, "a " + type + " has "
                    + String.join(", ", known) + "; choose another type, such as "
                    + (processor.equals("arm64") ? "t4g.large or m7g.large" : "t3.large or m7i.large"));
        }
    }

    /** The newest Amazon Linux: it has all that the installation needs, and is there in each region. */
    private Image image(String processor) throws CloudException {
        return call("looking for an image of Amazon Linux",
                () -> ec2.describeImages(request -> request.owners("amazon").filters(
                        filter("name", "al2023-ami-2023.*"), filter("architecture", processor),
                        filter("state", "available"))).images())
                .stream().max(Comparator.comparing(Image::creationDate).thenComparing(Image::name))
                .orElseThrow(() -> new CloudException.Refused("no machine can be started in " + region,
                        "it has no image of Amazon Linux 2023 for " + processor + "; choose another region"));
    }

    private String groupName(String site) {
        return "spillway-" + site + "-" + owner;
    }

    private Optional<SecurityGroup> findGroup(String site) throws CloudException {
        return call("looking for the security group of site " + site,
                () -> ec2.describeSecurityGroups(request -> request.filters(filter("group-name", groupName(site))))
                        .securityGroups().stream().findFirst());
    }

    /** A new group is known by the id that its creation answered: a search may not find it yet. */
    private SecurityGroup findOrCreateGroup(String site) throws CloudException {
        return callUntilConsistent("making the security group of site " + site, () -> ec2
                .describeSecurityGroups(request -> request.filters(filter("group-name", groupName(site))))
                .securityGroups().stream().findFirst()
                .orElseGet(() -> SecurityGroup.builder().groupId(ec2.createSecurityGroup(
                        request -> request.groupName(groupName(site))
                                .description("Spillway: who may reach site " + site)
                                .tagSpecifications(tags(ResourceType.SECURITY_GROUP, site)))
                        .groupId()).build()));
    }

    /** Reads the account ID from a security group, of which every VPC has at least one. */
    private String account() throws CloudException {
        return call("asking for the account",
                () -> ec2.describeSecurityGroups().securityGroups().getFirst().ownerId());
    }

    @Override
    public void admit(String site, int port, String clients) throws CloudException {
        admit(findOrCreateGroup(site), port, clients);
    }

    private void admit(SecurityGroup group, int port, String clients) throws CloudException {
        List<IpPermission> former = group.ipPermissions().stream()
                .flatMap(permission -> permission.ipRanges().stream()
                        .filter(range -> INGRESS_RULE_DESCRIPTION.equals(range.description()))
                        .map(range -> permission.toBuilder().ipRanges(range).ipv6Ranges(List.of())
                                .userIdGroupPairs(List.of()).prefixListIds(List.of()).build()))
                .toList();
        IpPermission wanted = IpPermission.builder().ipProtocol("tcp").fromPort(port).toPort(port)
                .ipRanges(IpRange.builder().cidrIp(clients).description(INGRESS_RULE_DESCRIPTION).build()).build();
        boolean there = former.stream().anyMatch(permission -> permission.fromPort() == port
                && permission.ipRanges().equals(wanted.ipRanges()));
        if (there && former.size() == 1) {
            return;
        }
        if (!former.isEmpty()) {
            call("closing the port to the former address", () -> ec2.revokeSecurityGroupIngress(
                    request -> request.groupId(group.groupId()).ipPermissions(former)));
        }
        callUntilConsistent("opening the port to " + clients, () -> ec2.authorizeSecurityGroupIngress(
                request -> request.groupId(group.groupId()).ipPermissions(wanted)));
    }

    @Override
    public void clean() throws CloudException {
        staging.clean(account());
    }

    @Override
    public void start(Machine machine) throws CloudException {
        call("starting " + machine.id(), () -> ec2.startInstances(request -> request.instanceIds(machine.id())));
    }

    @Override
    public void stop(Machine machine) throws CloudException {
        call("stopping " + machine.id(), () -> ec2.stopInstances(request -> request.instanceIds(machine.id())));
    }

    @Override
    public void terminate(String site) throws CloudException {
        List<String> ids = instances(site).stream().map(Instance::instanceId).toList();
        if (!ids.isEmpty()) {
            call("removing " + String.join(", ", ids),
                    () -> ec2.terminateInstances(request -> request.instanceIds(ids)));
        }
        Optional<SecurityGroup> group = findGroup(site);
        if (group.isPresent()) {
            awaitTermination(group.get().groupId());
            callUntilConsistent("removing the security group",
                    () -> ec2.deleteSecurityGroup(request -> request.groupId(group.get().groupId())));
        }
        clean();
    }

    /**
     * A security group can be deleted only when it has no instances. An interrupted call may have left one terminating.
     */
    private void awaitTermination(String group) throws CloudException {
        List<String> ending = call("looking for machines that are ending", () -> ec2.describeInstances(
                request -> request.filters(filter("instance.group-id", group))).reservations().stream()
                .flatMap(reservation -> reservation.instances().stream())
                .filter(instance -> instance.state().name() != InstanceStateName.TERMINATED)
                .map(Instance::instanceId).toList());
        if (!ending.isEmpty()) {
            try (var waiter = ec2.waiter()) {
                call("waiting for the end of " + String.join(", ", ending),
                        () -> waiter.waitUntilInstanceTerminated(request -> request.instanceIds(ending)));
            }
        }
    }

    @Override
    public String said(Machine machine) throws CloudException {
        String log = call("reading the console of " + machine.id(),
                () -> ec2.getConsoleOutput(request -> request.instanceId(machine.id()).latest(true)).output());
        return log == null
                ? ""
                : String.join("\n", new String(Base64.getMimeDecoder().decode(log), UTF_8).lines()
                        .filter(line -> line.contains("spillway-launch: "))
                        .map(line -> line.substring(line.indexOf("spillway-launch: ") + "spillway-launch: ".length()))
                        .toList());
    }

    private TagSpecification tags(ResourceType type, String site) {
        return TagSpecification.builder().resourceType(type)
                .tags(buildTag("Name", "spillway " + site), buildTag(SITE_TAG, site),
                        buildTag(OWNER_TAG, owner))
                .build();
    }

    private static Tag buildTag(String key, String value) {
        return Tag.builder().key(key).value(value).build();
    }

    private static Filter tagFilter(String tag, String value) {
        return filter("tag:" + tag, value);
    }

    private static Filter filter(String name, String... values) {
        return Filter.builder().name(name).values(values).build();
    }

    @Override
    public void close() {
        ec2.close();
        s3.close();
        http.close();
    }
}
