package io.spillway.appliance.admin;

import io.spillway.admin.LineAnswer;
import io.spillway.cloud.api.probe.LineSpeed;
import io.spillway.tiering.targets.LineSpeeds;

/** Measured lines as the API shows them. */
final class LineAnswers {
    private LineAnswers() {}

    static LineAnswer of(LineSpeeds.Measured measured) {
        LineSpeed speed = measured.speed();
        return new LineAnswer(measured.at(), Math.round(speed.roundTrip().toNanos() / 1e5) / 10.0,
                speed.connectionUpload(),
                speed.connectionDownload(), speed.upload(), speed.download());
    }

    static LineAnswer.TimeEstimate of(LineSpeeds.Estimate estimate) {
        return new LineAnswer.TimeEstimate(estimate.seconds(), estimate.basis());
    }
}
