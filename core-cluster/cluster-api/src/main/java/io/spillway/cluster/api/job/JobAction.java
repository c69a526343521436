package io.spillway.cluster.api.job;

public enum JobAction {
    PAUSE, RESUME, CANCEL;

    public JobState targetState() {
        return switch (this) {
            case PAUSE -> JobState.PAUSED;
            case RESUME -> JobState.RUNNING;
            case CANCEL -> JobState.CANCELLED;
        };
    }

    boolean appliesTo(JobState state) {
        return switch (this) {
            case PAUSE -> state == JobState.RUNNING;
            case RESUME -> state == JobState.READY || state == JobState.PAUSED;
            case CANCEL -> !state.isOver() && state != JobState.CANCELLING;
        };
    }
}
