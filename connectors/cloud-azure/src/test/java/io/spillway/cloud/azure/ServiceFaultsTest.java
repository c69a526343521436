package io.spillway.cloud.azure;

import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;

import io.spillway.cloud.api.Checksum;
import io.spillway.cloud.api.ChecksumCalculation;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudRemover.Removal;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.contract.CountingJournal;
import io.spillway.cloud.api.contract.PatternSource;
import io.spillway.cloud.azure.fake.FakeAzure;
import io.spillway.cloud.azure.fake.FakeAzure.Fault;
import io.spillway.cloud.azure.fake.FakeAzure.Setting;
import io.spillway.cloud.azure.fake.Operation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

@Tag("slow")
final class ServiceFaultsTest extends FakeScenario {
    @Test
    void aBusyServiceIsAskedAgainAndThenReportedUnavailable() throws Exception {
        azure.fail(Operation.PUT_BLOB, 1, Fault.SERVER_BUSY);
        CloudRef pack = put(PACK, BYTES).ref().ref();
        assertThat(azure.count(Operation.PUT_BLOB)).isEqualTo(2);

        azure.fail(Operation.GET_BLOB, EVERY_TIME, Fault.SERVER_BUSY);
        assertThatThrownBy(() -> read(pack)).isInstanceOf(CloudException.Unavailable.class)
                .hasMessageContaining("ServerBusy");
        assertThat(azure.count(Operation.GET_BLOB)).isBetween(2, 10);
        azure.heal();
        assertThat(read(pack)).isEqualTo(BYTES);
    }

    /** A repeated request finds the first one's blob, which is no reason to say that nothing has changed. */
    @ParameterizedTest
    @CsvSource({"PUT_BLOB,LOST_ANSWER,COOL,true", "PUT_BLOB,TIMED_OUT,COOL,true", "PUT_BLOB,LOST_ANSWER,COOL,false",
            "PUT_BLOB,LOST_ANSWER,ARCHIVE,false", "PUT_BLOCK_LIST,LOST_ANSWER,ARCHIVE,true"})
    void aPutWithoutAnswerSucceedsOrHasAnUnknownOutcome(Operation operation, Fault fault, AzureTier tier,
            boolean conditional) throws Exception {
        azure.enable(Setting.VERSIONING);
        open(tier);
        CloudSource source = operation == Operation.PUT_BLOB ? new PatternSource(1000, 1) : largeSource(1);
        azure.fail(operation, 1, fault);
        StoredObject stored;
        try {
            stored = putPack(source, conditional ? PutCondition.IF_ABSENT : PutCondition.ALWAYS);
        } catch (CloudException.OutcomeUnknown _) {
            stored = store().stat(CloudRef.newest(new CloudKey(PACK)));
        }

        Checksum evidence = stored.evidence().orElseThrow();
        assertThat(evidence).isEqualTo(ChecksumCalculation.like(evidence, source));
        assertThat(delete(stored.ref())).isInstanceOf(Removal.Gone.class);
        assertThat(azure.billed()).isEmpty();
    }

    /** Concurrent moves each store the copy of their account's key. */
    @Test
    void concurrentPutsOfTheSameBytesAllSucceed() throws Exception {
        Callable<StoredObject> put = () -> putPack(new PatternSource(1000, 1), PutCondition.ALWAYS);

        try (var threads = Executors.newFixedThreadPool(8)) {
            for (var stored : threads.invokeAll(Collections.nCopies(32, put))) {
                assertThat(stored.get().length()).isEqualTo(1000);
            }
        }

        assertThat(azure.billed()).hasSize(1);
    }

    @Test
    void aBusyServiceAfterALostAnswerLeavesTheOutcomeUnknown() {
        azure.fail(Operation.PUT_BLOB, 1, Fault.LOST_ANSWER);
        azure.fail(Operation.PUT_BLOB, EVERY_TIME, Fault.SERVER_BUSY);

        assertThatThrownBy(() -> put(PACK, BYTES)).isInstanceOf(CloudException.OutcomeUnknown.class);
    }

    @ParameterizedTest
    @EnumSource(names = {"DELETE_BLOB", "DELETE_VERSION"})
    void aDeleteWhoseAnswerIsLostLeavesNoVersion(Operation operation) throws Exception {
        azure.enable(Setting.VERSIONING);
        ExactRef pack = put(PACK, BYTES).ref();
        azure.fail(operation, 1, Fault.LOST_ANSWER);

        assertThat(delete(pack)).isInstanceOf(Removal.Gone.class);
        assertThat(azure.billed()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"PUT_BLOB", "PUT_BLOCK"})
    void bytesThatChangeOnTheirWayAreNotStored(Operation operation) throws Exception {
        CloudSource source = operation == Operation.PUT_BLOB ? new PatternSource(1000, 1) : largeSource(1);
        azure.fail(operation, EVERY_TIME, Fault.DAMAGED_REQUEST);

        assertThatThrownBy(() -> putPack(source, PutCondition.ALWAYS)).isInstanceOfAny(CloudException.Corrupt.class,
                CloudException.Unavailable.class);
        assertThat(azure.billed()).isEmpty();
    }

    @Test
    void aResumedUploadSendsNoBlockAgain() throws Exception {
        PatternSource source = largeSource(1);
        CountingJournal journal = new CountingJournal();
        azure.fail(Operation.PUT_BLOCK, 1, Fault.LOST_ANSWER);
        azure.fail(Operation.PUT_BLOCK_LIST, EVERY_TIME, Fault.SERVER_BUSY);
        assertThatThrownBy(() -> store().put(new CloudKey(PACK), source, PutCondition.IF_ABSENT, journal))
                .isInstanceOf(CloudException.class);
        azure.heal();
        open(AzureTier.COOL);

        StoredObject stored = store().put(new CloudKey(PACK), source, PutCondition.IF_ABSENT, journal);

        assertThat(azure.count(Operation.PUT_BLOCK)).as("two blocks, and the one without answer").isEqualTo(3);
        assertThat(read(stored.ref().ref(), ReadRange.of(20 << 20, 100))).isEqualTo(source.bytes(20 << 20, 100));
    }

    @Test
    void aCutBodyIsNeitherAShortBlobNorAShortListing() throws Exception {
        CloudRef pack = put(PACK, BYTES).ref().ref();
        azure.fail(Operation.GET_BLOB, EVERY_TIME, Fault.CUT_BODY);
        azure.fail(Operation.LIST_BLOBS, EVERY_TIME, Fault.CUT_BODY);

        assertThatThrownBy(() -> read(pack)).isInstanceOf(CloudException.Unavailable.class);
        assertThatThrownBy(() -> listAll("", 10)).isInstanceOf(CloudException.Unavailable.class);
    }

    @Test
    void aMissingContainerIsNotAMissingBlob() throws Exception {
        ExactRef pack = put(PACK, BYTES).ref();
        azure.enable(Setting.CONTAINER_DELETED);

        assertThatThrownBy(() -> store().stat(pack.ref())).isInstanceOf(CloudException.class)
                .isNotInstanceOf(CloudException.NotFound.class);
        assertThatThrownBy(() -> {
            if (delete(pack) instanceof Removal.Failed failed) {
                throw failed.reason();
            }
        }).isInstanceOf(CloudException.class).hasMessageContaining(FakeAzure.CONTAINER);
    }

    @Test
    void aNameThatAzureWouldChangeIsRefused() {
        for (String key : List.of("dot.", "dot./file", "deep" + "/d".repeat(253))) {
            assertThatThrownBy(() -> put(key, BYTES)).isInstanceOf(CloudException.Refused.class);
        }
        assertThat(azure.count(Operation.PUT_BLOB)).isZero();
    }
}
