package io.spillway.cloud.api.contract;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudRemover.Removal;
import io.spillway.cloud.api.CloudRetention.ObjectLockSupport;
import io.spillway.cloud.api.StoredObject;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Compliance retention: enforced where the target has object lock, and refused elsewhere. */
public interface RetentionContract extends ContractTarget {
    @Test
    default void aRetainedObjectCannotBeRemovedAndItsRetentionOnlyGrows() throws Exception {
        StoredObject stored = put("retained", new byte[10]);
        Instant soon = Instant.now().plus(Duration.ofHours(1)).truncatedTo(ChronoUnit.SECONDS);
        if (store().objectLock() != ObjectLockSupport.AVAILABLE) {
            assertThatThrownBy(() -> store().retain(stored.ref(), soon)).isInstanceOf(CloudException.class);
            assertThat(store().delete(List.of(stored.ref()))).containsExactly(new Removal.Gone(stored.ref()));
            return;
        }
        Instant later = soon.plus(Duration.ofHours(1));

        assertThat(store().retain(stored.ref(), soon)).isTrue();
        assertThat(store().retain(stored.ref(), later)).isTrue();
        assertThat(store().retain(stored.ref(), soon)).isFalse();
        assertThat(store().retain(stored.ref(), later)).isFalse();

        assertThat(store().recorded(stored.ref().ref()).lockedUntil()).contains(later);
        assertThat(store().delete(List.of(stored.ref()))).singleElement().isInstanceOfSatisfying(Removal.Failed.class,
                failed -> assertThat(failed.reason()).isInstanceOf(CloudException.AccessDenied.class));
        assertThat(read(stored.ref().ref())).hasSize(10);
    }
}
