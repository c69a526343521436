package io.spillway.cluster.api.alarm;

import java.time.Instant;
import java.util.Collections;
import java.util.List;

import io.spillway.cluster.api.name.NamespaceName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;

class AlarmNoticeTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|',
            textBlock = """
                    SITE              | b      | default | site b                              | /sites        | with site b is behind
                    SITE_LATE_OBJECTS | b      | lab     | site b, late objects, namespace lab | /sites        | site b, namespace lab is behind
                    OBJECT            | $9.mov | default | object $9.mov                       | /targets      | object $9.mov: a copy
                    INVENTORY         | all;b  | default | inventory all of bucket b           | /objects/b/settings | cannot be delivered
                    CHANGE_WAVE       | b      | default | changes in bucket b                 | /protection/b | bucket b had an unusual wave
                    OBJECT_LOCK       | b;t    | default | object lock of bucket b in target t | /targets      | not locked in target t
                    """)
    void namesFillTheSubjectTheLinkAndTheEffect(AlarmKind kind, String names, String namespace, String subject,
            String link, String effect) {
        AlarmNotice notice = notice(
                new AlarmSubject(kind, List.of(names.split(";")), "").in(new NamespaceName(namespace)));
        assertThat(notice.alarm().subject()).isEqualTo(subject);
        assertThat(notice.link()).isEqualTo(link);
        assertThat(notice.effect()).contains(effect);
    }

    @ParameterizedTest
    @EnumSource
    void everyKindUsesOnlyTheNamesOfItsSubject(AlarmKind kind) {
        int count = (int) kind.subjectTemplate().chars().filter(letter -> letter == '$').count();
        AlarmNotice notice = notice(new AlarmSubject(kind, Collections.nCopies(count, "x"), ""));
        assertThat(notice.effect() + notice.link() + notice.remedy()).doesNotContain("$");
        assertThat(notice.cause()).endsWith("why").doesNotContain("nobody");
    }

    @Test
    void aNameCannotChangeTheKind() {
        assertThat(notice(AlarmKind.OBJECT.of("lock of bucket b in target t")).severity())
                .isEqualTo(AlarmNotice.Severity.CRITICAL);
    }

    private static AlarmNotice notice(AlarmSubject subject) {
        return AlarmNotice.of(new Alarm(subject, "why", Instant.EPOCH, 1));
    }
}
