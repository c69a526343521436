package io.spillway.functions.trigger;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.Tags;
import io.spillway.functions.api.FunctionException;
import io.spillway.functions.api.Trigger;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class TriggersTest {
    @Test
    void eachKindOfTriggerIsRead() throws Exception {
        assertThat(Triggers.parse("created:photos", "")).extracting("event", "bucket.value", "prefix")
                .containsExactly("s3:ObjectCreated:*", "photos", "");
        assertThat(Triggers.parse("removed:photos/a:b/", "")).extracting("event", "prefix")
                .containsExactly("s3:ObjectRemoved:*", "a:b/");
        assertThat(Triggers.parse("tiered:photos", "")).extracting("event").isEqualTo("s3:LifecycleTransition");
        assertThat(Triggers.parse("get:logs/x", "")).isInstanceOf(Trigger.Get.class).extracting("prefix")
                .isEqualTo("x");
        assertThat(Triggers.parse("put:logs", "")).isInstanceOf(Trigger.Put.class);
        assertThat(Triggers.parse("schedule:0 3 1 * *", "")).isEqualTo(new Trigger.Schedule("0 3 1 * *"));
    }

    @Test
    void badTriggersAndFiltersAreRefusedWithARemedy() {
        for (String on : List.of("", "photos", "made:photos", "created:", "created:A", "schedule:",
                "schedule:61 * * * *", "schedule:0 0 30 2 *")) {
            assertThatThrownBy(() -> Triggers.parse(on, ""), on).isInstanceOf(FunctionException.class)
                    .hasMessageContaining("; ");
        }
        for (String filter : List.of("object.sise > 1", "object.age > days(1)", "account == 'a'", "1 +")) {
            assertThatThrownBy(() -> TriggerFilter.compile(filter), filter).isInstanceOf(FunctionException.class)
                    .hasMessageContaining("; ");
        }
    }

    @Test
    void onlyAnUnknownSizeLeavesAFilterUndecided() throws Exception {
        assertThat(test("object.size > KiB")).isEmpty();
        assertThat(test("tag('account') == 'x'")).contains(false);
        assertThat(test("object.extension == 'jpg' || object.size > KiB")).contains(true);
    }

    private static Optional<Boolean> test(String filter) throws FunctionException {
        return TriggerFilter.compile(filter).test(new ContainerName("photos"), new ObjectKey("a.jpg"),
                OptionalLong.empty(), ObjectStat.ObjectAttributes.NONE, Tags.NONE);
    }
}
