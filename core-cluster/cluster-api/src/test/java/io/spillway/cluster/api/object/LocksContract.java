package io.spillway.cluster.api.object;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.Period;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

import io.spillway.cluster.api.object.Authoriser.Action;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.MultipartUploads.UploadRef;
import io.spillway.cluster.api.object.ObjectLock.Bypass;
import io.spillway.cluster.api.object.ObjectLock.Change;
import io.spillway.cluster.api.object.ObjectLock.DefaultRetention;
import io.spillway.cluster.api.object.ObjectLock.LegalHold;
import io.spillway.cluster.api.object.ObjectLock.Mode;
import io.spillway.cluster.api.object.ObjectLock.Retention;
import io.spillway.cluster.api.object.ObjectWriter.CopyRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.within;

/** Versions that cannot be removed: retention in its two modes, and legal holds. */
public interface LocksContract extends StoreFixture {
    private Tenant locking() throws ObjectStoreException {
        Tenant tenant = tenant();
        store().setVersioning(tenant.context(), tenant.container(), Versioning.ENABLED);
        store().setObjectLock(tenant.context(), tenant.container(), ObjectLock.Settings.NO_DEFAULT_RETENTION);
        return tenant;
    }

    private static Instant in(int days) {
        return Instant.now().plus(Duration.ofDays(days)).truncatedTo(ChronoUnit.MILLIS);
    }

    private static ObjectLock retained(Mode mode, Instant until) {
        return new ObjectLock(Optional.of(new Retention(mode, until)), Optional.empty());
    }

    private void retain(Tenant tenant, ObjectRef ref, Mode mode, Instant until, Bypass bypass)
            throws ObjectStoreException {
        store().changeLock(tenant.context(), ref, new Change.Retain(Optional.of(new Retention(mode, until))), bypass);
    }

    private void hold(Tenant tenant, ObjectRef ref, LegalHold hold) throws ObjectStoreException {
        store().changeLock(tenant.context(), ref, new Change.Hold(hold), Bypass.NONE);
    }

    private void delete(Tenant tenant, ObjectRef ref, Bypass bypass) throws ObjectStoreException {
        store().delete(tenant.context(), ref, WriteCondition.ALWAYS, bypass);
    }

    private static void assertLocked(ThrowingCallable call) {
        assertThatExceptionOfType(ObjectStoreException.Locked.class).isThrownBy(call);
    }

    @Test
    default void aLockedVersionOutlivesOverwritesAndDeletes() throws Exception {
        Tenant tenant = locking();
        ObjectRef first = tenant.put(tenant.request("a").withLock(retained(Mode.COMPLIANCE, in(1))), Tenant.text("one"))
                .ref();

        tenant.put("a", "two");
        assertThat(store().delete(tenant.context(), tenant.ref("a"), WriteCondition.ALWAYS).marker()).isTrue();

        assertLocked(() -> delete(tenant, first, Bypass.NONE));
        assertLocked(() -> delete(tenant, first, Bypass.GOVERNANCE));
        try (ObjectContent content = store().get(tenant.context(), first)) {
            assertThat(Tenant.drain(content, 100)).isEqualTo(Tenant.text("one"));
        }
    }

    @Test
    default void complianceIsOnlyMadeLonger() throws Exception {
        Tenant tenant = locking();
        Instant until = in(10);
        ObjectRef ref = tenant.put("a", "one").ref();
        retain(tenant, ref, Mode.COMPLIANCE, until, Bypass.NONE);

        for (Bypass bypass : Bypass.values()) {
            assertLocked(() -> retain(tenant, ref, Mode.COMPLIANCE, in(9), bypass));
            assertLocked(() -> retain(tenant, ref, Mode.GOVERNANCE, in(11), bypass));
            assertLocked(() -> store().changeLock(tenant.context(), ref, new Change.Retain(Optional.empty()), bypass));
        }
        assertThat(tenant.stat("a").lock()).isEqualTo(retained(Mode.COMPLIANCE, until));
        retain(tenant, ref, Mode.COMPLIANCE, in(11), Bypass.NONE);
        assertThat(tenant.stat("a").lock().until()).isAfter(until);
    }

    @Test
    default void governanceYieldsToWhoMayAndSaysSo() throws Exception {
        Tenant tenant = locking();
        ObjectRef ref = tenant.put("a", "one").ref();
        retain(tenant, ref, Mode.GOVERNANCE, in(10), Bypass.NONE);
        retain(tenant, ref, Mode.GOVERNANCE, in(11), Bypass.NONE);

        assertLocked(() -> delete(tenant, ref, Bypass.NONE));
        assertLocked(() -> retain(tenant, ref, Mode.GOVERNANCE, in(9), Bypass.NONE));
        assertLocked(() -> retain(tenant, ref, Mode.COMPLIANCE, in(12), Bypass.NONE));
        authoriser().deny(Action.BYPASS_GOVERNANCE);
        try {
            assertLocked(() -> delete(tenant, ref, Bypass.GOVERNANCE));
            assertLocked(() -> retain(tenant, ref, Mode.GOVERNANCE, in(9), Bypass.GOVERNANCE));
        } finally {
            authoriser().allowAll();
        }

        retain(tenant, ref, Mode.GOVERNANCE, in(9), Bypass.GOVERNANCE);
        delete(tenant, ref, Bypass.GOVERNANCE);
        assertThat(tenant.keys()).isEmpty();
    }

    @Test
    default void aLegalHoldStaysUntilItIsTakenAway() throws Exception {
        Tenant tenant = locking();
        ObjectStat written = tenant.put("a", "one");
        hold(tenant, tenant.ref("a"), LegalHold.ON);

        ObjectStat held = tenant.stat("a");
        assertThat(held.lock()).isEqualTo(new ObjectLock(Optional.empty(), Optional.of(LegalHold.ON)));
        assertThat(held).usingRecursiveComparison().ignoringFields("lock").isEqualTo(written);
        assertLocked(() -> delete(tenant, written.ref(), Bypass.GOVERNANCE));
        // Tags are none of the lock's business.
        store().setTags(tenant.context(), written.ref(), new Tags(Map.of("a", "b")));

        authoriser().deny(Action.BYPASS_GOVERNANCE);
        try {
            hold(tenant, written.ref(), LegalHold.ON);
            assertLocked(() -> hold(tenant, written.ref(), LegalHold.OFF));
        } finally {
            authoriser().allowAll();
        }
        hold(tenant, written.ref(), LegalHold.OFF);
        assertThat(tenant.stat("a").lock().hold()).contains(LegalHold.OFF);
        assertThat(tenant.stat("a").tags().pairs()).containsEntry("a", "b");
        delete(tenant, written.ref(), Bypass.NONE);
        assertThat(tenant.keys()).isEmpty();
    }

    @Test
    default void newVersionsAreRetainedAsTheContainerSays() throws Exception {
        Tenant tenant = locking();
        ObjectLock.Settings settings = new ObjectLock.Settings(
                Optional.of(new DefaultRetention(Mode.GOVERNANCE, Period.ofDays(30))));
        ObjectRef before = tenant.put("before", "one").ref();
        store().setObjectLock(tenant.context(), tenant.container(), settings);
        assertThat(store().objectLock(tenant.context(), tenant.container())).contains(settings);

        tenant.put("put", "one");
        store().copy(tenant.context(), new CopyRequest(tenant.ref("put"), tenant.container(), tenant.ref("copy").key(),
                Optional.empty(), Optional.empty(), Set.of(), Optional.empty(), WriteCondition.ALWAYS));
        UploadRef upload = tenant.createUpload("parts");
        tenant.complete(upload, tenant.putPart(upload, 1, Tenant.text("part")));
        tenant.put(tenant.request("own").withLock(retained(Mode.COMPLIANCE, in(1))), Tenant.text("own"));

        for (String key : new String[]{"put", "copy", "parts"}) {
            Retention retention = tenant.stat(key).lock().retention().orElseThrow();
            assertThat(retention.mode()).isEqualTo(Mode.GOVERNANCE);
            assertThat(retention.until()).isCloseTo(in(30), within(1, ChronoUnit.HOURS));
            assertLocked(() -> delete(tenant, tenant.stat(key).ref(), Bypass.NONE));
        }
        assertThat(tenant.stat("own").lock().retention().orElseThrow().mode()).isEqualTo(Mode.COMPLIANCE);
        assertThat(tenant.stat("before").lock()).isEqualTo(ObjectLock.NONE);
        delete(tenant, before, Bypass.NONE);
    }

    @Test
    default void anUploadAndACopyHaveTheLockThatTheyWereBegunWith() throws Exception {
        Tenant tenant = locking();
        ObjectLock lock = new ObjectLock(Optional.of(new Retention(Mode.GOVERNANCE, in(1))),
                Optional.of(LegalHold.ON));

        UploadRef upload = tenant.createUpload(tenant.request("a").withLock(lock), Checksum.Kind.COMPOSITE);
        tenant.complete(upload, tenant.putPart(upload, 1, Tenant.text("part")));
        CopyRequest copy = new CopyRequest(tenant.ref("a"), tenant.container(), tenant.ref("b").key(),
                Optional.empty(), Optional.empty(), Set.of(), Optional.empty(), WriteCondition.ALWAYS);
        store().copy(tenant.context(), copy);
        store().copy(tenant.context(), new CopyRequest(tenant.ref("a"), tenant.container(), tenant.ref("c").key(),
                Optional.empty(), Optional.empty(), Set.of(), Optional.empty(), WriteCondition.ALWAYS)
                .withLock(lock));

        assertThat(tenant.stat("a").lock()).isEqualTo(lock);
        assertThat(tenant.stat("b").lock()).isEqualTo(ObjectLock.NONE);
        assertThat(tenant.stat("c").lock()).isEqualTo(lock);
    }

    @Test
    default void locksNeedAContainerThatKeepsAllVersions() throws Exception {
        Tenant tenant = tenant();
        ObjectRef ref = tenant.put("a", "one").ref();
        ObjectLock lock = retained(Mode.GOVERNANCE, in(1));
        assertThat(store().objectLock(tenant.context(), tenant.container())).isEmpty();

        assertThatExceptionOfType(ObjectStoreException.WrongVersioning.class).isThrownBy(
                () -> store().setObjectLock(tenant.context(), tenant.container(),
                        ObjectLock.Settings.NO_DEFAULT_RETENTION));
        assertThatExceptionOfType(ObjectStoreException.NotLocking.class)
                .isThrownBy(() -> hold(tenant, ref, LegalHold.ON));
        assertThatExceptionOfType(ObjectStoreException.NotLocking.class)
                .isThrownBy(() -> tenant.put(tenant.request("b").withLock(lock), Tenant.text("b")));
        assertThatExceptionOfType(ObjectStoreException.NotLocking.class)
                .isThrownBy(() -> tenant.createUpload(tenant.request("b").withLock(lock), Checksum.Kind.COMPOSITE));

        Tenant other = tenant.in(Tenant.freshName());
        store().createLockingContainer(other.context(), other.container(), Optional.empty());
        assertThat(store().versioning(other.context(), other.container())).isEqualTo(Versioning.ENABLED);
        assertThat(store().objectLock(other.context(), other.container()))
                .contains(ObjectLock.Settings.NO_DEFAULT_RETENTION);
        assertThatExceptionOfType(ObjectStoreException.WrongVersioning.class)
                .isThrownBy(() -> store().setVersioning(other.context(), other.container(), Versioning.SUSPENDED));
        assertThat(store().versioning(other.context(), other.container())).isEqualTo(Versioning.ENABLED);
    }

    @Test
    default void nobodyLocksForEver() throws Exception {
        Tenant tenant = locking();
        ObjectRef ref = tenant.put("a", "one").ref();
        ObjectLock tooLong = retained(Mode.COMPLIANCE, in(36_501));

        assertThatExceptionOfType(ObjectStoreException.RetentionTooLong.class)
                .isThrownBy(() -> retain(tenant, ref, Mode.COMPLIANCE, in(36_501), Bypass.NONE))
                .withMessageContaining("36500 days at most");
        assertThatExceptionOfType(ObjectStoreException.RetentionTooLong.class)
                .isThrownBy(() -> tenant.put(tenant.request("b").withLock(tooLong), Tenant.text("b")));
        assertThatExceptionOfType(ObjectStoreException.RetentionTooLong.class)
                .isThrownBy(() -> tenant.createUpload(tenant.request("b").withLock(tooLong), Checksum.Kind.COMPOSITE));
        assertThatExceptionOfType(ObjectStoreException.RetentionTooLong.class)
                .isThrownBy(() -> store().setObjectLock(tenant.context(), tenant.container(), new ObjectLock.Settings(
                        Optional.of(new DefaultRetention(Mode.COMPLIANCE, Period.ofYears(101))))));
        store().setObjectLock(tenant.context(), tenant.container(), new ObjectLock.Settings(
                Optional.of(new DefaultRetention(Mode.GOVERNANCE, Period.ofYears(100)))));
        retain(tenant, ref, Mode.GOVERNANCE, in(36_499), Bypass.NONE);
    }

    @Test
    default void whatIsLockedNeedsADateToComeAndAChecksum() throws Exception {
        Tenant tenant = locking();
        ObjectRef ref = tenant.put("a", "one").ref();

        assertThatExceptionOfType(ObjectStoreException.RetentionOver.class)
                .isThrownBy(() -> retain(tenant, ref, Mode.GOVERNANCE, in(-1), Bypass.GOVERNANCE));
        assertThatExceptionOfType(ObjectStoreException.RetentionOver.class).isThrownBy(
                () -> tenant.put(tenant.request("b").withLock(retained(Mode.GOVERNANCE, in(-1))), Tenant.text("b")));
        assertThatExceptionOfType(ObjectStoreException.ChecksumMissing.class).isThrownBy(() -> store().put(
                tenant.context(), tenant.request("b").withLock(retained(Mode.GOVERNANCE, in(1))), new Unchecked()));
        store().put(tenant.context(), tenant.request("plain"), new Unchecked());
        store().setObjectLock(tenant.context(), tenant.container(),
                new ObjectLock.Settings(Optional.of(new DefaultRetention(Mode.GOVERNANCE, Period.ofYears(1)))));
        assertThatExceptionOfType(ObjectStoreException.ChecksumMissing.class)
                .isThrownBy(() -> store().put(tenant.context(), tenant.request("b"), new Unchecked()));
        assertThat(tenant.keys()).containsExactly("a", "plain");
    }

    /** No bytes, and no checksum of them. */
    final class Unchecked implements ObjectSource {
        @Override
        public OptionalLong length() {
            return OptionalLong.of(0);
        }

        @Override
        public int read(ByteBuffer target) {
            return -1;
        }

        @Override
        public Map<Checksum.ChecksumAlgorithm, byte[]> expectedChecksums() {
            return Map.of();
        }

        @Override
        public boolean hasChecksum() {
            return false;
        }
    }
}
