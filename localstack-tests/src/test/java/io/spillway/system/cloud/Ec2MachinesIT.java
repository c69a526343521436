package io.spillway.system.cloud;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.machine.RentedMachines;
import io.spillway.cloud.api.machine.RentedMachines.Contents;
import io.spillway.cloud.api.machine.RentedMachines.Machine;
import io.spillway.cloud.api.machine.RentedMachines.RestoreOrder;
import io.spillway.cloud.api.machine.RentedMachines.Size;
import io.spillway.cloud.api.machine.RentedMachines.State;
import io.spillway.cloud.ec2.Ec2Cloud;
import io.spillway.system.localstack.LocalStack;
import io.spillway.system.localstack.WithLocalStack;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.ec2.Ec2Client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The calls to EC2 and S3 behind {@code site launch}. That the machine then does what it was told, RentedSiteIT shows. */
@ExtendWith(WithLocalStack.class)
class Ec2MachinesIT {
    /** Where the SDK looks, as it does in the environment of a command. The other tests name all of it themselves. */
    private static final List<String> PROPERTIES = List.of("aws.endpointUrl", "aws.accessKeyId", "aws.secretAccessKey");
    private static final Size SIZE = new Size("t3.large", 50);

    @TempDir
    Path folder;

    private RentedMachines machines;
    private Path archive;

    @BeforeEach
    void open(LocalStack localStack) throws Exception {
        System.setProperty("aws.endpointUrl", localStack.endpoint().toString());
        System.setProperty("aws.accessKeyId", "test");
        System.setProperty("aws.secretAccessKey", "test");
        machines = of("one");
        archive = Files.writeString(folder.resolve("package.tar.gz"), "a package");
    }

    private static RentedMachines of(String owner) throws CloudException {
        return new Ec2Cloud().machines(Optional.of("eu-west-3"), owner);
    }

    @AfterEach
    void close() throws CloudException {
        machines.terminate("cloud");
        machines.close();
        PROPERTIES.forEach(System::clearProperty);
    }

    private Contents contents(String processor, String invitation) {
        return new Contents(archive, processor, "c0ffee", invitation, 9320, "198.51.100.7/32", "default", "",
                Optional.empty());
    }

    @Test
    void aLaunchThatBrokeGoesOnWhereItWas() throws Exception {
        assertThatThrownBy(() -> machines.launch("cloud", SIZE, contents("x86_64", "first"), step -> {
            if (step.equals("starting a machine")) {
                throw new IllegalStateException("the power went");
            }
        })).hasMessage("the power went");
        assertThat(machines.find("cloud")).isEmpty();

        List<String> steps = new ArrayList<>();
        Machine launched = machines.launch("cloud", SIZE, contents("x86_64", "second"), steps::add);

        assertThat(steps).contains("starting a machine").noneMatch(step -> step.startsWith("sending the package"));
        Machine found = machines.find("cloud").orElseThrow();
        assertThat(found.id()).isEqualTo(launched.id());
        assertThat(found.invitation()).isEqualTo("second");
        assertThat(found.address()).isPresent();
    }

    @Test
    void anotherAppliancesSiteOfTheSameNameIsLeftAlone() throws Exception {
        Machine ours = machines.launch("cloud", SIZE, contents("x86_64", "ours"), _ -> {});
        try (RentedMachines others = of("two")) {
            assertThat(others.find("cloud")).isEmpty();
            Machine theirs = others.launch("cloud", SIZE, contents("x86_64", "theirs"), _ -> {});
            assertThat(theirs.id()).isNotEqualTo(ours.id());
            others.terminate("cloud");
            assertThat(others.find("cloud")).isEmpty();
        }
        assertThat(machines.find("cloud")).map(Machine::id).contains(ours.id());
    }

    @Test
    void theKeysOfARestoreAreInNoUserDataAndGoWithThePackage(LocalStack localStack) throws Exception {
        String secret = Base64.getEncoder().encodeToString("the recovery key".getBytes(UTF_8));
        var order = new RestoreOrder(List.of("--prefix=it's $(here)"),
                List.of(new RestoreOrder.FileOption("--recovery-key", secret)));
        Machine machine = machines.launch("cloud", SIZE, new Contents(archive, "x86_64", "c0ffee", "", 9320,
                "198.51.100.7/32", "default", "", Optional.of(order)), _ -> {});
        String userData;
        try (Ec2Client ec2 = Ec2Client.builder().endpointOverride(localStack.endpoint()).region(Region.EU_WEST_3)
                .build()) {
            userData = new String(Base64.getDecoder().decode(
                    ec2.describeInstanceAttribute(request -> request.instanceId(machine.id()).attribute("userData"))
                            .userData().value()),
                    UTF_8);
        }
        // The settings, and the script's own lines that fetch and open the order.
        String script = "set -e; secrets=.\n" + userData.substring(0, userData.indexOf("# Makes a new machine"))
                + userData.substring(userData.indexOf("    curl --fail"), userData.indexOf("    chown -R"))
                + "printf '%s\\n' \"${arguments[@]}\" >arguments";
        ProcessBuilder open = new ProcessBuilder("bash", "-c", script).directory(folder.toFile());
        open.environment().put("no_proxy", "*");

        assertThat(userData).doesNotContain(secret, "it's").contains("restore='" + localStack.endpoint())
                .containsPattern("restore='.*X-Amz-Expires=3600");
        assertThat(machines.find("cloud")).map(Machine::invitation).contains("");
        assertThat(open.start().waitFor()).isZero();
        assertThat(Files.readAllLines(folder.resolve("arguments"))).containsExactly("--prefix=it's $(here)",
                "--recovery-key", "./0");
        assertThat(folder.resolve("0")).hasContent("the recovery key");
        assertThat(Files.readString(folder.resolve("sealed"), StandardCharsets.ISO_8859_1)).doesNotContain(secret);

        machines.clean();
        assertThat(open.start().waitFor()).isNotZero();
    }

    @Test
    void aStoppedMachineStartsAgain() throws Exception {
        Machine machine = machines.launch("cloud", SIZE, contents("x86_64", "token"), _ -> {});
        machines.stop(machine);
        assertThat(machines.find("cloud")).map(Machine::state).contains(State.STOPPED);
        machines.start(machine);
        assertThat(machines.find("cloud")).map(Machine::state).contains(State.RUNNING);
    }

    @Test
    void aPackageForAnotherProcessorIsRefusedBeforeAnythingIsMade() {
        List<String> steps = new ArrayList<>();

        assertThatThrownBy(() -> machines.launch("cloud", SIZE, contents("arm64", "token"), steps::add))
                .isInstanceOf(CloudException.Refused.class).hasMessageContaining("a t3.large has ")
                .hasMessageContaining("choose another type, such as t4g.large");
        assertThat(steps).isEmpty();
    }
}
