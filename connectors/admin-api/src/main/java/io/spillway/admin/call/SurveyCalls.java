package io.spillway.admin.call;

import java.util.Map;

import io.spillway.admin.Call;
import io.spillway.admin.SurveyAnswer.SurveyJobAnswer;
import io.spillway.admin.free.SavingAnswer;

/** The calls for surveys of the folders that the appliance may import. */
public final class SurveyCalls {

    private SurveyCalls() {}

    public static Call<SurveyJobAnswer> start(Map<String, ?> fields) {
        return Call.post(SurveyJobAnswer.class, "/v1/surveys").with(fields);
    }

    public static Call<SurveyJobAnswer[]> list() {
        return Call.get(SurveyJobAnswer[].class, "/v1/surveys");
    }

    public static Call<SurveyJobAnswer> show(String id) {
        return Call.get(SurveyJobAnswer.class, "/v1/surveys/%s", id);
    }

    public static Call<SavingAnswer> saving(Map<String, ?> query) {
        return Call.get(SavingAnswer.class, "/v1/offload-saving").with(query);
    }
}
